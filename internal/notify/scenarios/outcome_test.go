package scenarios

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
)

const (
	// failedApp leaves the pull request 1 with a failure.
	failedApp = "release app v2; break dev/app; land; says 1 failed: `app`; "
	gated     = "set dev spec.changeGate pullRequest; push; "
	// heldWeb leaves a pushed change that a hold stops.
	heldWeb = "deploy dev; hold -e dev --unit web --reason audit; release web v2; push; "
)

const retries = "set dev spec.policy.afterFailure retry; push; "

// stories have the steps of enginetest, and these:
//
//	propose [unplanned]  push the edits as the next pull request, and plan it; accept merges it, and land also runs its job
//	review               plan and merge the last candidate as the next pull request
//	job [INPUT...]       run the job of the last merge; form starts a manual run, and rerun N repeats the job of a pull request
//	says N TEXT          assert a part of the headline of a pull request; shows and hides assert the text above its plan
//	lists N TEXT         assert a part of its comment "Environments", or "nothing" for a pull request without one
var stories = map[string]string{
	"a retry":  failedApp + "mend dev/app; form; says 1 succeeded; lists 1 nothing; live dev/app v2 input=v1",
	"a re-run": failedApp + "mend dev/app; rerun 1; says 1 succeeded; live dev/app v2 input=v1",
	"a repair": failedApp + "mend dev/app; release app v3; land; says 1 succeeded; says 2 succeeded; live dev/app v3 input=v1",
	"a repair of an added line": "write modules/app/release a\\n; deploy dev; write modules/app/release a\\nb\\n; break dev/app; land; says 1 failed" +
		"; mend dev/app; write modules/app/release a\\nc\\n; land; says 1 succeeded",
	"a retry of one of two failures": "release app v2; release web v2; break dev/app; break dev/web; land; mend dev/app; mend dev/web" +
		"; form units=app; says 1 is incomplete; live dev/web v1; form units=web; says 1 succeeded; live dev/web v2",
	"a failed consumer": "release db v2; break dev/app; land; says 1 failed: `app`; mend dev/app; form; says 1 succeeded",
	"a failed producer": "release db v2; break dev/db; land; release app v2; land; says 2 failed: `db`" +
		"; mend dev/db; form; says 1 succeeded; says 2 succeeded; live dev/app v2 input=v2",

	"the failure of another change": failedApp + "release web v2; land; says 1 failed: `app`; says 2 succeeded: 1 Unit was deployed" +
		"; shows 2 also failed for `app`; live dev/web v2; mend dev/app; form; says 1 succeeded; hides 1 | `web`",
	"a change to no Unit":           retries + failedApp + "write README text; mend dev/app; land; says 2 nothing to do; says 1 succeeded",
	"a run for other Units":         failedApp + "release web v2; push; form units=web; live dev/web v2; says 1 failed: `app`",
	"a repair by hand":              failedApp + "mend dev/app; deploy dev; release web v2; land; says 1 failed: `app`",
	"without a plan":                "release app v2; break dev/app; propose unplanned; accept; job; release web v2; push; form units=web; says 1 failed; mend dev/app; form units=app; says 1 succeeded",
	"a stale re-run":                "release app v2; land; release app v3; land; rerun 1; says 1 succeeded; live dev/app v3 input=v1",
	"a stale, failed re-run":        failedApp + "release app v3; land; rerun 1; says 1 failed: `app`",
	"a re-run that fails elsewhere": "release app v2; land; release web v2; break dev/web; land; rerun 1; says 1 succeeded",

	"a revert": failedApp + "mend dev/app; release app v1; land; says 1 failed: `app`; says 2 succeeded; live dev/app v1 input=v1",
	"a revert after another edit": "write modules/app/release a\\n; deploy dev; write modules/app/release a\\nb\\n; break dev/app; land" +
		"; write modules/app/release a\\nb\\nc\\n; land; mend dev/app; write modules/app/release a\\nc\\n; land; says 1 failed; says 2 succeeded",
	"a revert of a document":  "var dev/app size 1; deploy dev; var dev/app size 2; break dev/app; land; mend dev/app; var dev/app size 1; land; says 1 failed",
	"a revert before any job": "release app v2; propose; accept; release app v1; release web v2; land; says 1 Plan for; says 2 succeeded",
	"a change that returns":   retries + failedApp + "mend dev/app; release app v1; push; release app v2; land; says 1 succeeded; live dev/app v2 input=v1",
	"a rollback": "mark good desired/dev; " + failedApp + "mend dev/app; rollback -e dev --unit app --to ${good} --reason broken --yes" +
		"; form; live dev/app v1 input=v1; lists 1 Rolled back in `dev`; lift-hold -e dev; form; says 1 succeeded; lists 1 Live in `dev`",

	"a rollback behind a newer change": "deploy dev; mark good desired/dev; var dev/web size 2; land" +
		"; release app v2; land; rollback -e dev --unit web --to ${good} --reason slow --yes; form; lists 1 Rolled back; says 2 succeeded" +
		"; lift-hold -e dev; break dev/web; form; lists 1 Failed in `dev`; mend dev/web; form; lists 1 Live in `dev`; live dev/web v1 size=2",
	"a partial run beside a change that returns": "deploy dev; mark good desired/dev; var dev/db size 2; land" +
		"; rollback -e dev --unit db --to ${good} --reason slow --yes; form; lift-hold -e dev; form; says 1 succeeded" +
		"; release app v2; release web v2; land units=app; live dev/web v1; says 2 is incomplete",

	"a cancelled job": "release app v2; propose; accept; release web v2; push; form units=web; says 1 Plan for; form; says 1 succeeded",
	"a held change": "deploy dev; hold -e dev --unit web --reason audit; release web v2; land" +
		"; says 1 left out `web`; release app v2; land; says 2 succeeded; lift-hold -e dev; form; says 1 succeeded; live dev/web v2",
	"an unplanned change beside a held one": heldWeb + "release app v2; propose unplanned; accept; job; says 1 succeeded; hides 1 left out" +
		"; lift-hold -e dev; form; live dev/web v2; hides 1 | `web`",
	"an unplanned, held change": heldWeb + "release web v3; propose unplanned; accept; job; says 1 left out `web`" +
		"; lift-hold -e dev; form; says 1 succeeded; live dev/web v3",
	"an unplanned change beside a failure": failedApp + "release web v2; propose unplanned; accept; job; says 2 succeeded; shows 2 also failed for `app`",
	"an unplanned change of several commits": "release app v2; commit; release web v2; break dev/app; propose unplanned; accept; job" +
		"; says 1 failed: `app`",
	"an unplanned change with a failed consumer": "release db v2; break dev/app; propose unplanned; accept; job; says 1 failed: `app`",
	"jobs that share a run":                      "release app v2; release web v2; land units=app; says 1 is incomplete; shard units=web; says 1 succeeded",
	"a plan of some Units":                       "release app v2; release web v2; break dev/web; propose units=app; accept; job; says 1 failed: `web`",
	"a Stack": "stack dev/shop; land; says 1 succeeded; release shop v2; break dev/shop/web; land; says 2 failed: `shop/web`" +
		"; mend dev/shop/web; form; says 2 succeeded",

	"a gated change": gated + "release web v2; land; says 1 is incomplete; break dev/web; review; form; says 2 failed: `web`" +
		"; mend dev/web; form; says 1 succeeded; says 2 succeeded",
	"a gated rollback": "mark good desired/dev; release web v2; deploy dev; " + gated + "release web v3; push; converge -e dev --yes" +
		"; break dev/web; review; form; says 1 failed: `web`; mend dev/web; rollback -e dev --unit web --to ${good} --reason broken --yes" +
		"; review; form authored=false; live dev/web v1; says 2 succeeded; says 1 failed: `web`",
}

func TestOutcomeIsAboutItsOwnChange(t *testing.T) {
	hosttest.Long(t)
	t.Setenv("PATH", "")
	start := enginetest.New(t)
	start.Do("unit dev/db; unit dev/app db; unit dev/web; deploy dev")
	for name, story := range stories {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := &repository{World: start.Fork(t), forge: forgetest.New(t), runOf: map[int]int{}, environment: "dev"}
			for step := range strings.SplitSeq(story, "; ") {
				r.do(step)
			}
		})
	}
}

// A repository is a World with pull requests and jobs.
type repository struct {
	*enginetest.World
	forge *forgetest.Server
	// pulls and runs count the pull requests and the workflow runs. runOf has the run that each merge started.
	pulls, runs int
	runOf       map[int]int
	// environment is that of the plans, the jobs and the assertions.
	environment string
	// before is the head of the source branch before the last pull request.
	before string
}

func (r *repository) do(step string) {
	words := strings.Fields(step)
	verb, inputs := words[0], words[1:]
	switch verb {
	case "propose":
		r.propose(inputs)
	case "accept":
		r.Do("push")
	case "review":
		r.review()
	case "land":
		r.propose(nil)
		r.Do("push")
		fallthrough
	case "job":
		r.runs++
		r.runOf[r.pulls] = r.runs
		fallthrough
	case "shard":
		r.job("push", nil, r.runs, 1, inputs)
	case "form":
		r.runs++
		r.job("workflow_dispatch", nil, r.runs, 1, inputs)
	case "run":
		r.runs++
		r.generatedJob(inputs)
	case "approve":
		r.do("run converge approve=" + approvalCode.FindString(r.Summary()))
	case "night":
		r.runs++
		r.job("schedule", nil, r.runs, 1, append(inputs, "operation=verify"))
	case "lists":
		r.assertListed(r.number(inputs[0]), strings.Join(inputs[1:], " "))
	case "uncommented":
		if comments := r.forge.Comments(r.number(inputs[0])); len(comments) > 0 {
			r.T.Fatalf("want no comment, got %v", comments)
		}
	case "rerun":
		r.Do("checkout main pull" + inputs[0])
		r.before = r.Revision("pull" + inputs[0] + "~")
		r.job("push", nil, r.runOf[r.number(inputs[0])], 2, nil)
		r.Do("checkout main")
	case "says", "shows", "hides":
		r.assert(verb, r.number(inputs[0]), strings.Join(inputs[1:], " "))
	default:
		r.Do(step)
	}
}

func (r *repository) propose(inputs []string) {
	r.before = r.Remote.Branches()["main"]
	r.Do("commit; branch topic HEAD")
	r.open("main", "topic", r.Revision("HEAD"), inputs)
}

func (r *repository) review() {
	for branch, head := range r.Remote.Branches() {
		if strings.HasPrefix(branch, "gitopsctr/candidates/") && r.At(branch).Parents[0] == r.Revision("desired/dev") {
			r.open("gitopsctr/desired/dev", branch, head, nil)
			r.Do("branch desired/dev " + branch)
			return
		}
	}
	r.T.Fatalf("want a candidate:\n%s", r.Output())
}

// open plans a pull request, which is merged by a fast-forward.
func (r *repository) open(base, branch, head string, inputs []string) {
	r.plan(base, branch, head, inputs)
	r.forge.AddIssue(forgetest.Issue{Number: r.pulls, State: "closed", Head: branch, HeadSHA: head, Base: base, Merged: head})
}

// plan runs the job of the next pull request.
func (r *repository) plan(base, branch, head string, inputs []string) {
	r.pulls++
	r.Do(fmt.Sprintf("mark pull%d HEAD", r.pulls))
	if len(inputs) == 0 || inputs[0] != "unplanned" {
		same := map[string]any{"full_name": forgetest.Repository}
		pull := map[string]any{"number": r.pulls, "head": map[string]any{"ref": branch, "sha": head, "repo": same},
			"base": map[string]any{"ref": base, "sha": r.Revision(base), "repo": same}}
		path := fmt.Sprint("pulls/", r.pulls)
		r.forge.Answer(path, fmt.Sprintf(`{"number": %d, "state": "open", "head": {"sha": %q}}`, r.pulls, head))
		defer r.forge.Answer(path, "")
		r.runs++
		r.job("pull_request", pull, r.runs, 1, inputs)
	}
}

func (r *repository) job(event string, pull map[string]any, run, attempt int, inputs []string) {
	payload := map[string]any{"repository": map[string]any{"default_branch": "main"}}
	if event == "push" {
		payload["before"] = r.before
	}
	if pull != nil {
		payload["pull_request"] = pull
	}
	r.EventJob(payload, r.variables(event, run, attempt), append([]string{"environment=" + r.environment, "github-token=token"}, inputs...)...)
}

func (r *repository) variables(event string, run, attempt int) map[string]string {
	return map[string]string{"GITHUB_EVENT_NAME": event, "GITHUB_RUN_ID": fmt.Sprint(run), "GITHUB_RUN_ATTEMPT": fmt.Sprint(attempt),
		"GITHUB_REPOSITORY": forgetest.Repository, "GITHUB_API_URL": r.forge.URL, "GITHUB_SERVER_URL": "https://forge.test"}
}

func (r *repository) number(word string) int {
	number, err := strconv.Atoi(word)
	r.Check(err)
	return number
}

func isList(c forgetest.Comment) bool {
	return strings.HasPrefix(c.Body, "<!-- gitopsctr:environments ")
}

func (r *repository) assertListed(number int, want string) {
	got := "nothing"
	for _, c := range r.forge.Comments(number) {
		if isList(c) {
			got = c.Body
		}
	}
	if !strings.Contains(got, want) {
		r.T.Fatalf("want that #%d lists %q, got:\n%s\nafter:\n%s", number, want, got, r.Output())
	}
}

func (r *repository) assert(verb string, number int, want string) {
	comments := slices.DeleteFunc(r.forge.Comments(number), isList)
	if len(comments) != 1 {
		r.T.Fatalf("want one comment on #%d, got %v after:\n%s", number, comments, r.Output())
	}
	_, page, _ := strings.Cut(comments[0].Body, "### ")
	text, _, _ := strings.Cut(page, "The plan before the merge")
	if verb == "says" {
		text, _, _ = strings.Cut(page, "\n")
	}
	if strings.Contains(text, want) == (verb == "hides") {
		r.T.Fatalf("want that #%d %s %q, got:\n%s\nafter:\n%s", number, verb, want, comments[0].Body, r.Output())
	}
}
