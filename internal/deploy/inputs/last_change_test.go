package inputs_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

func TestLastChange(t *testing.T) {
	t.Parallel()
	app, onlyCode := resource.Source{Path: "app"}, resource.Source{Path: "app", Inputs: []string{"*.tf"}}
	const whole = 1000
	for _, c := range []struct {
		name    string
		source  resource.Source
		commits string // see cloneOf
		depth   int
		want    string // the subject, or "" for the bare source revision
	}{
		{"the revision itself", app, "app/a.tf app/b.tf", whole, "app/b.tf"},
		{"before other work", app, "app/a.tf app/b.tf other application", whole, "app/b.tf"},
		{"the first commit", app, "app/a.tf other", whole, "app/a.tf"},
		{"a local module", app, "app/a.tf modules/net/main.tf other", whole, "modules/net/main.tf"},
		{"files that are no inputs", onlyCode, "app/a.tf app/b.tf app/README -app/README", whole, "app/b.tf"},
		{"a deleted input", onlyCode, "app/a.tf app/b.tf -app/b.tf other", whole, "-app/b.tf"},
		{"a missed deletion names no older commit", resource.Source{Path: "app", ExtraInputs: []string{"x/*"}}, "x/a x/b app/a.tf -x/b", whole, ""},
		{"a clone of one commit", app, "app/a.tf other", 1, "app/a.tf"},
		{"the oldest commit of a shallow clone is no root", app, "app/a.tf other more", 2, "app/a.tf"},
		{"a shallow clone that has the change", app, "other app/a.tf app/b.tf more", 3, "app/b.tf"},
		{"an old change", app, "app/a.tf" + strings.Repeat(" other", 500), whole, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			dir := cloneOf(t, c.commits, c.depth)
			store, err := gitstate.Open(t.Context(), gitstate.Options{Workspace: dir, Dir: t.TempDir()})
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { _ = store.Close() })
			drivers := driver.Registry{"Terraform": modules{}}
			repository := &environment.Repository{Store: store, Work: authored.Follow(gitstate.EmptySnapshot())}
			files := inputs.NewComparer(repository, ownership.NewAnalyzer(repository, drivers), drivers, &inputs.SettingsCache{})

			got := files.LastChange(t.Context(), unit(c.source).At(gittest.Run(t, dir, "rev-parse", "HEAD")))

			gittest.Run(t, dir, "fetch", fmt.Sprint("--depth=", whole))
			revision := gittest.Run(t, dir, "log", "-1", "--format=%H", "--grep=^"+c.want)
			if got.Subject != c.want || got.Revision != revision {
				t.Errorf("want %.12s %q, got %s", revision, c.want, got)
			}
		})
	}
}

// cloneOf returns a clone of a branch with one commit for each word. The word is its subject, and the file that it writes or, after a
// dash, deletes.
func cloneOf(t *testing.T, commits string, depth int) string {
	t.Helper()
	var stream strings.Builder
	for i, word := range strings.Fields(commits) {
		fmt.Fprintf(&stream, "commit refs/heads/main\ncommitter a <a@example.com> %d +0000\ndata <<END\n%s\nEND\n", i+1, word)
		if file, deletes := strings.CutPrefix(word, "-"); deletes {
			fmt.Fprintf(&stream, "D %s\n", file)
		} else {
			fmt.Fprintf(&stream, "M 644 inline %s\ndata <<END\n%d\nEND\n", file, i)
		}
	}
	remote, dir := gittest.Bare(t), t.TempDir()
	gittest.Input(t, remote, stream.String(), "fast-import", "--quiet")
	gittest.Run(t, dir, "clone", "--branch=main", fmt.Sprint("--depth=", depth), "file://"+remote, ".")
	return dir
}
