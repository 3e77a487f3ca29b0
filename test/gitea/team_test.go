//go:build gitea && unix

package gitea

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// A team works on one repository with three environments and eleven Units: dev and staging follow main, production is promoted to
// from staging behind a change gate.
type team struct {
	*runner
	pictures int // that were taken
}

// newTeam pushes the repository, and what is to run on production's desired branch: Gitea takes workflows for a branch from the branch.
func newTeam(t *testing.T, s *server, p program) *team {
	t.Helper()
	w := &team{runner: newRunner(t, newRepositoryOf(t, s, p, "shop", "testdata/team"))}
	production := filepath.Join(t.TempDir(), "production")
	if err := os.CopyFS(production, os.DirFS("testdata/production")); err != nil {
		t.Fatal(err)
	}
	gittest.Clone(t, production, s.cloneURL(w.name))
	gittest.Commit(t, production, "Plan and converge production")
	gittest.Run(t, production, "push", "--quiet", s.withToken(w.name), "HEAD:refs/heads/gitopsctr/desired/production")
	return w
}

// state is what Terraform keeps of a Unit, "" when it has none.
func (w *team) state(unit string) string { return content(filepath.Join(w.states, unit+".tfstate")) }

func unitFile(environment, unit string) string {
	return "deployment/environments/" + environment + "/units/" + unit + ".yaml"
}

// latest checks out the newest main on a branch.
func (w *team) latest(t *testing.T, branch string) {
	t.Helper()
	w.git(t, "fetch", "--quiet", w.withToken(w.name), "main")
	w.git(t, "checkout", "--quiet", "--force", "-B", branch, "FETCH_HEAD")
}

// propose opens a pull request for what change does to the newest main, and returns what came of its plan of dev.
func (w *team) propose(t *testing.T, branch, title string, change func()) (int, job) {
	t.Helper()
	w.latest(t, branch)
	change()
	w.push(t, branch, title)
	var opened pull
	w.api(t, "POST", w.path("/pulls"), map[string]any{"title": title, "head": branch, "base": "main"}, &opened)
	return opened.Number, w.jobs(t, 1)["plan.yml dev"]
}

func text(value any, keys ...string) string {
	for _, key := range keys {
		object, _ := value.(map[string]any)
		value = object[key]
	}
	found, _ := value.(string)
	return found
}

func (w *team) merge(t *testing.T, number int) {
	t.Helper()
	w.api(t, "POST", w.path(fmt.Sprintf("/pulls/%d/merge", number)), map[string]any{"Do": "merge"}, nil)
}

// deliver merges a pull request, and returns what came of dev and staging.
func (w *team) deliver(t *testing.T, number int) (dev, staging job) {
	t.Helper()
	w.merge(t, number)
	return w.delivered(t)
}

func (w *team) delivered(t *testing.T) (dev, staging job) {
	t.Helper()
	jobs := w.jobs(t, 2)
	return jobs["deliver.yml dev"], jobs["deliver.yml staging"]
}

// operate is the job that a person starts by hand. Inputs are given as name=value.
func (w *team) operate(t *testing.T, operation string, inputs ...string) job {
	t.Helper()
	given := map[string]string{"operation": operation}
	for _, input := range inputs {
		name, value, _ := strings.Cut(input, "=")
		given[name] = value
	}
	w.api(t, "POST", w.path("/actions/workflows/operate.yml/dispatches"), map[string]any{"ref": "main", "inputs": given}, nil)
	return w.jobs(t, 1)["operate.yml operate"]
}

// comment is what is said of an environment on a pull request.
func (w *team) comment(t *testing.T, number int, environment string) string {
	t.Helper()
	var all []issue
	w.api(t, "GET", w.path(fmt.Sprintf("/issues/%d/comments", number)), nil, &all)
	var found []issue
	for _, c := range all {
		if strings.HasPrefix(c.Body, "<!-- gitopsctr:plan ") && strings.Contains(c.Body, "key="+environment+"+") {
			found = append(found, c)
		}
	}
	if len(found) != 1 {
		t.Fatalf("pull request %d has %d comments about %s, want one", number, len(found), environment)
	}
	t.Logf("comment on %d:\n%s", number, found[0].Body)
	w.pictures++
	w.photograph(t, fmt.Sprintf("%02d-%s", w.pictures, environment), fmt.Sprintf("/pulls/%d", number))
	return found[0].Body
}

func (w *team) write(t *testing.T, file, text string) {
	t.Helper()
	gittest.Write(t, filepath.Join(w.clone, file), text)
}

// wants fails the test for every text that is missing, and for every one that begins with ! and is there.
func wants(t *testing.T, what, text string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		unwanted, not := strings.CutPrefix(want, "!")
		if strings.Contains(text, unwanted) == not {
			t.Errorf("%s: want %q in\n%s", what, want, text)
		}
	}
}

// ends fails the test unless a job ended with this code and result.
func (j job) ends(t *testing.T, code int, result string) job {
	t.Helper()
	if j.code != code || j.outputs["result"] != result {
		t.Errorf("the job ended with %d and %q, want %d and %q", j.code, j.outputs["result"], code, result)
	}
	return j
}
