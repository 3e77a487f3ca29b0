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
				if _, err := thread().PutOutcome(t.Context(), Text{Key: "dev", By: Run{SHA: "merge", ID: int64(2 + i)}, Body: fill(letter)}); err != nil {
					t.Fatal(err)
				}
			}
			c := f.comments[0]
			if len(f.comments) != 1 || c.ID != posted || len(c.Body) > Limit || strings.Contains(c.Body, "X") || !strings.HasSuffix(c.Body, "Y") {
				t.Errorf("want only the original comment with the last outcome, got %d, the first of %d bytes", len(f.comments), len(c.Body))
			}
			if got, _, err := (Trusted{c.Author}).Record(forge.Merge{Number: thread().Number, Head: "head"}, f.comments, "dev"); got != "data" {
				t.Errorf("record = %q, %v", got, err)
			}
		})
	}
}
