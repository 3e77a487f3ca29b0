package comments

import (
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/forge"
)

func TestOutcomeKeepsThePlanAndItsRecord(t *testing.T) {
	t.Parallel()
	for _, knowsLogin := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			f := &slowForge{random: rand.New(rand.NewPCG(1, 2))}
			thread := func() *Thread {
				if knowsLogin {
					return &Thread{Forge: client{f, time.Second}, Number: 7, Recreate: true, Pause: pause.For}
				}
				return &Thread{Forge: unknown{client{f, time.Second}}, Number: 7, Pause: pause.For}
			}
			fill := func(s string) func(int) string { return func(limit int) string { return strings.Repeat(s, limit) } }
			if _, err := thread().Put(t.Context(), Text{Key: "dev", By: Run{SHA: "head", ID: 1}, Body: fill("P"), Record: "data"}); err != nil {
				t.Fatal(err)
			}
			posted := f.comments[0].ID
			for i, letter := range []string{"X", "Y"} {
				if _, err := thread().PutOutcome(t.Context(), Text{Key: "dev", By: Run{SHA: "merge", ID: int64(2 + i)}, Body: fill(letter)}, dropAdvice); err != nil {
					t.Fatal(err)
				}
			}
			c := f.comments[0]
			if len(f.comments) != 1 || c.ID != posted || len(c.Body) > Limit || strings.Contains(c.Body, "X") || !strings.Contains(c.Body, markSuffix+"Y") {
				t.Errorf("want only the original comment with the last outcome, got %d, the first of %d bytes", len(f.comments), len(c.Body))
			}
			if got, _, err := (Trusted{c.Author}).Record(forge.Merge{Number: thread().Number, Head: "head"}, f.comments, "dev"); got != "data" {
				t.Errorf("record = %q, %v", got, err)
			}
		})
	}
}

func dropAdvice(plan string) string { return strings.ReplaceAll(plan, "Merge it.", "") }

// afterMerge returns a comment of pull request 7 after an outcome was added to it.
func afterMerge(t *testing.T, body, outcome string) string {
	t.Helper()
	n, ok := noteOf(forge.Comment{Body: body})
	if !ok {
		t.Fatalf("the comment has no marker:\n%s", body)
	}
	text := Text{Key: n.key, Body: func(int) string { return outcome + "\n" }, withoutAdvice: dropAdvice}
	return withOutcome([]note{n}, text, 7, Limit-reserve).Body
}

func TestOutcomeFoldsThePlan(t *testing.T) {
	t.Parallel()
	comment := func(record string) string {
		text := Text{Key: "dev", By: Run{SHA: "head", ID: 1}, Record: record, Body: func(int) string { return "1 to destroy\n\nMerge it.\n" }}
		return noteFor(text, text.render(7, Limit)).Body
	}
	plan := comment("DATA")
	const oldOutcome = outcomeMark + "\n---\n\nOLD\n"
	merged := afterMerge(t, plan, "OLD")
	for name, c := range map[string]struct{ body, visible, record string }{
		"a plan":                                {plan, "1 to destroy", "DATA"},
		"a plan without a record":               {comment(""), "1 to destroy", ""},
		"other line endings":                    {strings.TrimSpace(strings.ReplaceAll(plan, "\n", "\r\n")), "1 to destroy", "DATA"},
		"an outdated plan":                      {strings.Replace(plan, markSuffix, markSuffix+"Outdated\n"+beforeMark, 1), "Outdated\n\n1 to destroy", "DATA"},
		"an outcome":                            {merged, "1 to destroy", "DATA"},
		"an outcome of an earlier release":      {strings.TrimSpace(plan) + oldOutcome, "1 to destroy", "DATA"},
		"an outcome that that release replaced": {strings.Replace(merged, outcomeMark, oldOutcome, 1), "1 to destroy", "DATA"},
		"an edited plan":                        {strings.Replace(plan, "destroy", "create", 1), "1 to create", ""},
		"edited advice":                         {strings.Replace(plan, "Merge it.", "Merge it.Merge it.", 1), "1 to destroy", ""},
		"an edit after the merge":               {strings.Replace(merged, "destroy", "create", 1), "1 to create", ""},
		"an edited record":                      {strings.Replace(plan, "DATA", "MORE", 1), "1 to destroy", ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := afterMerge(t, c.body, "NEW")
			_, text, _ := strings.Cut(strings.TrimSuffix(got, outcomeMark), markSuffix)
			visible, _, _ := strings.Cut(text, recordMark)
			if diff := cmp.Diff(normal("NEW\n"+beforeMark+foldStart+c.visible+foldEnd), normal(visible)); diff != "" {
				t.Errorf("visible text (-want +got):\n%s", diff)
			}
			n, _ := noteOf(forge.Comment{Body: got})
			if record, _ := n.record(7, "head"); record != c.record || !n.hasOutcome() {
				t.Errorf("want an outcome and the record %q, got %q:\n%s", c.record, record, got)
			}
			if diff := cmp.Diff(got, afterMerge(t, strings.TrimSpace(got), "NEW")); diff != "" {
				t.Errorf("the same outcome changes the comment again (-first +second):\n%s", diff)
			}
		})
	}
}

// Such a comment must not hide the record in a plan that another token posted.
func TestOutcomeWithoutAPlanIsNoPlan(t *testing.T) {
	t.Parallel()
	first := withOutcome(nil, Text{Key: "dev", Body: func(int) string { return "OLD" }, withoutAdvice: dropAdvice}, 7, Limit)
	second, _ := noteOf(forge.Comment{Body: afterMerge(t, first.Body, "NEW")})
	if first.hasPlan() || second.hasPlan() || !strings.HasSuffix(second.Body, markSuffix+outcomeMark+"NEW\n") {
		t.Errorf("want only the new outcome, got:\n%s", second.Body)
	}
}

func TestLatePlanLeavesTheOutcome(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := &slowForge{random: rand.New(rand.NewPCG(1, 2))}
		thread := &Thread{Forge: client{f, time.Second}, Number: 7, Pause: pause.For}
		text := Text{Key: "dev", By: Run{ID: 1}, Body: func(int) string { return "text" }}
		if _, err := thread.Put(t.Context(), text); err != nil {
			t.Fatal(err)
		}
		if _, err := thread.PutOutcome(t.Context(), text, dropAdvice); err != nil {
			t.Fatal(err)
		}
		want := f.comments[0].Body
		if err := thread.MarkOutdated(t.Context(), "dev", Run{ID: 2}, "line", "Outdated"); err != nil || f.comments[0].Body != want {
			t.Errorf("want the comment unchanged, got %v:\n%s", err, f.comments[0].Body)
		}
	})
}
