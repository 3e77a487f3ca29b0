package clone_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
	"github.com/gitopsctr/gitopsctr/internal/git/storetest"
)

// The answers are the same with and without Git. The test is not parallel, because it changes PATH.
func TestQuestionsAboutTheClone(t *testing.T) {
	type answers struct {
		Current, Default, User string
		Head, HasMain          bool
	}
	const setDefault = "symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/main"
	for _, row := range []struct {
		name, setup string
		want        answers
		processes   int
	}{
		{"on a branch", "", answers{Current: "main", Head: true, HasMain: true}, 2},
		{"detached", "checkout -q --detach", answers{Head: true, HasMain: true}, 2},
		{"on an alias", "symbolic-ref refs/heads/alias refs/heads/main; symbolic-ref HEAD refs/heads/alias",
			answers{Current: "main", Head: true, HasMain: true}, 2},
		{"on a branch without commits", "checkout -q --orphan new", answers{Current: "new", HasMain: true}, 3},
		{"with a default branch", "update-ref refs/remotes/origin/main HEAD; pack-refs --all; " + setDefault,
			answers{Current: "main", Default: "main", Head: true, HasMain: true}, 2},
		{"with a default branch that is gone", setDefault + "; branch -m other", answers{Current: "other", Default: "main", Head: true}, 2},
		{"with two user names", "config user.name first; config --add user.name second",
			answers{Current: "main", User: "second", Head: true, HasMain: true}, 2},
	} {
		t.Run(row.name, func(t *testing.T) {
			clone, trace := t.TempDir(), filepath.Join(t.TempDir(), "trace")
			gittest.Clone(t, clone, "/nowhere")
			gittest.Commit(t, clone, "first")
			for command := range strings.SplitSeq(row.setup, ";") {
				if command != "" {
					gittest.Run(t, clone, strings.Fields(command)...)
				}
			}
			for _, path := range []string{os.Getenv("PATH"), ""} {
				t.Setenv("PATH", path)
				s := storetest.Open(t, gitstate.Options{Workspace: clone, Environ: []string{"GIT_CONFIG_NOSYSTEM=1", "GIT_TRACE2=" + trace}})
				got := answers{Current: s.Clone.CurrentBranch(), Default: s.Clone.KnownDefaultBranch("origin"), User: s.Clone.UserName()}
				_, got.Head = s.Known(t.Context(), "HEAD")
				_, got.HasMain = s.KnownBranch(t.Context(), "refs/heads/main")
				if diff := cmp.Diff(row.want, got); diff != "" {
					t.Errorf("PATH=%s (-want +got):\n%s", path, diff)
				}
			}
			log, err := os.ReadFile(trace)
			if got := strings.Count(string(log), " cmd_name "); err != nil || got != row.processes {
				t.Errorf("want %d Git processes, got %d: %v\n%s", row.processes, got, err, log)
			}
		})
	}
}
