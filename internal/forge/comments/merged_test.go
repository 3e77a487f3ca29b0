package comments

import (
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/forge"
)

func saying(text string) func(int) string { return func(int) string { return text } }

// withPlan returns a forge on which pull request 7 has a reviewed plan for dev.
func withPlan(t *testing.T, seed uint64) *slowForge {
	t.Helper()
	f := &slowForge{random: rand.New(rand.NewPCG(seed, 2))}
	plan := Text{Key: "dev", By: Run{SHA: "head", ID: 1}, Line: "the line", Record: "DATA", Body: saying("1 to destroy\n\nMerge it.\n")}
	if _, err := threadOn(f).Put(t.Context(), plan); err != nil {
		t.Fatal(err)
	}
	return f
}

func threadOn(f *slowForge) *Thread {
	return &Thread{Forge: client{f, 2 * time.Second}, Number: 7, Pause: pause.For}
}

func TestFoldPlan(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ visible, record string }{
		"the record stays valid":       {"1 to destroy", "DATA"},
		"an edited plan stays invalid": {"1 to create", ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			f := withPlan(t, 1)
			edited := strings.Replace(f.comments[0].Body, "1 to destroy", c.visible, 1)
			if _, err := threadOn(f).Forge.UpdateComment(t.Context(), 1, edited); err != nil {
				t.Fatal(err)
			}
			for _, notice := range []string{"MERGED\n", "AGAIN\n"} {
				if err := threadOn(f).FoldPlan(t.Context(), "dev", "bot", notice, dropAdvice); err != nil {
					t.Fatal(err)
				}
			}
			n, _ := noteOf(f.comments[0])
			if diff := cmp.Diff(Status{Key: "dev", Line: "the line", By: Run{SHA: "head", ID: 1}}, n.status()); diff != "" {
				t.Errorf("%s: status (-want +got):\n%s", name, diff)
			}
			for top, body := range map[string]string{"MERGED\n": n.Body, "NEW\n": afterMerge(t, n.Body, "NEW")} {
				if want := markSuffix + top + beforeMark + foldStart + c.visible + foldEnd + recordMark; !strings.Contains(body, want) {
					t.Errorf("%s: want %q in:\n%s", name, want, body)
				}
				n.Body = body
				if record, _ := n.record(7, "head"); record != c.record {
					t.Errorf("%s: want the record %q, got %q:\n%s", name, c.record, record, body)
				}
			}
		})
	}
}

func TestOnlyTheAuthorFoldsAPlan(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		author  forge.Comment
		account string
		want    bool
	}{
		{forge.Comment{Author: "github-actions[bot]", Bot: true}, "github-actions[bot]", true},
		{forge.Comment{Author: "github-actions[bot]", Bot: true}, "deploy[bot]", false},
		{forge.Comment{Author: "github-actions[bot]", Bot: true}, "", false},
		{forge.Comment{Author: "gitea-actions"}, "", true},
		{forge.Comment{Author: "deployer"}, "", false},
	} {
		if got := (note{Comment: c.author}).isBy(c.account); got != c.want {
			t.Errorf("a comment by %s and the account %q: want %v, got %v", c.author.Author, c.account, c.want, got)
		}
	}
}

// The jobs of one stage finish at the same time, and each folds the plan of the other.
func TestFoldedPlanLosesNoOutcome(t *testing.T) {
	t.Parallel()
	for round := range 300 {
		synctest.Test(t, func(t *testing.T) {
			f := withPlan(t, uint64(round))
			f.lag = time.Duration(round%2) * time.Second
			var jobs sync.WaitGroup
			jobs.Go(func() {
				time.Sleep(time.Duration(round) * 20 * time.Millisecond)
				_ = threadOn(f).FoldPlan(t.Context(), "dev", "bot", "MERGED\n", dropAdvice) // it may miss its deadline
			})
			jobs.Go(func() {
				time.Sleep(2 * time.Second)
				if _, err := threadOn(f).PutOutcome(t.Context(), Text{Key: "dev", By: Run{ID: 2}, Body: saying("DEPLOYED\n")}, dropAdvice); err != nil {
					t.Errorf("round %d: %v", round, err)
				}
			})
			jobs.Wait()
			time.Sleep(time.Minute) // cancelled requests arrive too
			n, _ := noteOf(f.comments[0])
			record, _ := n.record(7, "head")
			if body := n.Body; !strings.Contains(body, markSuffix+"DEPLOYED") || record != "DATA" {
				t.Errorf("round %d: want the outcome and a valid record, got:\n%s", round, body)
			}
		})
	}
}
