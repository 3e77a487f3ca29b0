package scenarios

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/stage"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// printDeclinedWithSecret SECRET prints the stage that stops a job which knows that secret.
func printDeclinedWithSecret(w *enginetest.World, secret string) {
	router := newRouter(w)
	router.Open = func(_ context.Context, name string, _ records.ExternalReceipts, use func(stage.Session) error) error {
		e := w.Engine()
		e.Masker.Add(secret)
		return use(e.StageSession(converge.Request{ApplyRequest: documents(w, name)}, nil))
	}
	next, err := router.Next(w.T.Context(), 0)
	w.Check(err)
	if next.Declined == nil || strings.Contains(next.Declined.Reason.Error(), secret) {
		w.T.Fatalf("want a declined stage without the secret, got %+v", next.Declined)
	}
	printLines(w, []string{fmt.Sprintf("held %v: %v", next.Declined.State == stage.ServicesHeld, next.Declined.Reason)})
}

func TestReasonOfADeclinedStageIsRedacted(t *testing.T) {
	enginetest.Table{
		Steps: map[string]enginetest.Step{"declined": printDeclinedWithSecret},
		Given: twoStages,
		Rows: []enginetest.Row{{
			Name:   "the reason of a hold",
			Given:  "hold -e dev --unit app --reason leaked-canary-4711; release app v2; push",
			Skips:  "declined canary-4711",
			Prints: "held true…leaked-***",
			Allows: "lift-hold -e dev; deploy dev",
		}},
	}.Run(t)
}
