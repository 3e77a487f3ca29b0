package comments

import (
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/forge"
)

// Each text is as long as it may be, and each run has marked the comment as outdated first.
func TestKeptRecordStaysInItsComment(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := &slowForge{random: rand.New(rand.NewPCG(1, 2))}
		text := func(run int64, letter, record string) Text {
			return Text{Key: "dev", By: Run{SHA: "head", ID: run}, Base: "release/-->1", Record: record,
				Body: func(limit int) string { return strings.Repeat(letter, limit) }}
		}
		must := func(_ string, err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		thread := func() *Thread {
			return &Thread{Forge: client{f, time.Second}, Number: 7, Recreate: true, Pause: pause.For}
		}
		must(thread().Put(t.Context(), text(1, "Q", "data")))
		posted := f.comments[0].ID
		wantRecordBelow := func(letter string) {
			t.Helper()
			c := f.comments[0]
			if len(f.comments) != 1 || c.ID != posted || len(c.Body) > Limit || !strings.Contains(c.Body, markSuffix+letter) {
				t.Errorf("want only the original comment, starting with %s; got %d, the first of %d bytes", letter, len(f.comments), len(c.Body))
			}
			got, _, err := (Trusted{c.Author}).Record(forge.Merge{Number: 7, Head: "head"}, f.comments, "dev")
			if got != "data" {
				t.Errorf("below %s: want the record, got %q, %v", letter, got, err)
			}
		}
		for i, letter := range []string{"X", "Y"} {
			job, plan := thread(), text(int64(2+i), letter, "")
			must("", job.MarkOutdated(t.Context(), plan.Key, plan.By, "Outdated", "Outdated"))
			must(job.Put(t.Context(), plan))
			wantRecordBelow(letter)
		}
		must(thread().PutOutcome(t.Context(), text(4, "Z", ""), dropAdvice))
		wantRecordBelow("Z")
	})
}

func TestEditedPlanIsNotKept(t *testing.T) {
	t.Parallel()
	reviewed := Text{Key: "dev", By: Run{SHA: "head"}, Base: "main", Record: "data", Body: func(int) string { return "1 to destroy" }}
	body := noteFor(reviewed, reviewed.render(7, Limit)).Body
	for name, test := range map[string]struct {
		body, base string
		kept       bool
	}{
		"unedited":               {body, "main", true},
		"an edited text":         {strings.Replace(body, "destroy", "create", 1), "main", false},
		"an edited base":         {strings.Replace(body, "base main", "base next", 1), "next", false},
		"a part of the base":     {body, "ma", false},
		"an unknown base branch": {body, "", false},
	} {
		n, _ := noteOf(forge.Comment{Body: test.body})
		if kept := (Text{Key: "dev", By: Run{SHA: "head"}, Base: test.base}).keptFrom([]note{n}, 7); (kept != "") != test.kept {
			t.Errorf("%s: want it kept: %t, got %q", name, test.kept, kept)
		}
	}
}
