package operation

import (
	"context"
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// collected keeps the events of a test.
type collected []report.Event

func (c *collected) Event(e report.Event) { *c = append(*c, e) }

// Each action is confirmed once. Later actions get their own prompt, whose refusal reports that the run had begun.
func TestAskCoversWhatWasTold(t *testing.T) {
	t.Parallel()
	publish := report.PlannedAction{Verb: report.WillPublish, On: "desired"}
	net := report.PlannedAction{Verb: report.WillApply, On: "net"}
	app := report.PlannedAction{Verb: report.MayApply, On: "app"}
	lease := report.PlannedAction{Verb: report.WillTakeOver, On: "net"}
	later := report.PlannedAction{Verb: report.WillApply, On: "app"}
	gone := report.PlannedAction{Verb: report.WillDestroy, On: "app"}
	var logged collected
	var asked [][]report.PlannedAction
	no := errors.New("no")
	answer := error(nil)
	c := Confirmer{MayPush: func() error { return nil }, Emit: logged.Event, Prompt: func(_ context.Context, i report.Preview) error {
		asked = append(asked, i.Actions)
		return answer
	}}.Begin("", "")
	ask := func(acts ...report.PlannedAction) error { return c.Ask(t.Context(), acts...) }
	if err := ask(lease); err != nil || len(asked) != 0 || len(logged) != 1 {
		t.Fatalf("a lease of an ended run: %v, asked %v, logged %d events; it is logged and not asked for", err, asked, len(logged))
	}
	if err := ask(lease, publish, net, app); err != nil {
		t.Fatal(err)
	}
	if err := ask(publish, later, net); err != nil {
		t.Fatalf("a Unit that may follow starts without a question: %v", err)
	}
	if diff := cmp.Diff([][]report.PlannedAction{{publish, net, app}}, asked); diff != "" {
		t.Errorf("asked (-want +got):\n%s", diff)
	}
	answer = no
	err := ask(later, gone)
	var refused *RefusedError
	if !errors.As(err, &refused) || !refused.Begun || !errors.Is(err, no) {
		t.Errorf("a later destroy: got %v, want a refusal that says that something was done", err)
	}
	if diff := cmp.Diff(report.Preview{Actions: []report.PlannedAction{gone}, Further: true}, logged[len(logged)-1]); diff != "" {
		t.Errorf("logged (-want +got):\n%s", diff)
	}
	answer = nil
	if err := ask(gone); err != nil {
		t.Errorf("a refusal is asked again: %v", err)
	}
}

func TestRefusalOfTheFirstQuestionMovedNothing(t *testing.T) {
	t.Parallel()
	c := Confirmer{MayPush: func() error { return nil }, Emit: func(report.Event) {},
		Prompt: func(context.Context, report.Preview) error { return errors.New("no") }}.Begin("", "")
	err := c.Ask(t.Context(), report.PlannedAction{Verb: report.WillApply, On: "net"})
	if want := "no; no ref was moved and nothing was run"; err == nil || err.Error() != want {
		t.Errorf("want %q, got %v", want, err)
	}
}
