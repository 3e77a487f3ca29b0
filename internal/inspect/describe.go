package inspect

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Description holds the details of one Unit.
type Description struct {
	Environment, Unit, Kind string
	// Template is the result of TemplateOf.
	Template string
	Status   observed.Status
	// Producers are the Units that it reads from, Consumers those that read from it, sorted.
	Producers, Consumers []string
	// Held describes the holder of its lease, if any.
	Held string
	// LastFailure is the last driver run if it did not succeed.
	LastFailure *report.Failure
	// Desired and Receipt are the persisted documents; nil when there is none.
	Desired, Receipt *document.Node
	// Events are the last changes of its desired document.
	Events []Event
	// EventsTruncated reports that older commits may hold further changes.
	EventsTruncated bool
}

// lastEvents is the number of changes in a description.
const lastEvents = 5

// Describe returns the details of one Unit.
func (r *Reader) Describe(ctx context.Context, t environment.Target, name string) (Description, error) {
	s, err := r.Environments.Open(ctx, t)
	if err != nil {
		return Description{}, err
	}
	view, err := r.Environments.Read(ctx, s)
	if err != nil {
		return Description{}, err
	}
	if err := view.RequireDesired(); err != nil {
		return Description{}, err
	}
	u := view.State.Unit(name)
	if _, waits := view.State.Blocks[name]; u == nil && !waits {
		return Description{}, r.unknownUnit(ctx, view, name)
	}
	if err := view.ReadConsumers(ctx); err != nil {
		return Description{}, err
	}
	d := Description{Environment: s.Environment, Unit: name,
		Consumers: slices.Concat(view.State.Consumers(name), view.State.External().Consumers[name])}
	if d.Status, err = view.State.Status(name); err != nil {
		return d, err
	}
	if u == nil {
		return d, nil // it waits for its first document
	}
	d.Kind, d.Producers, d.Template = u.Kind, append(u.Producers(), u.ExternalProducers()...), TemplateOf(view.State, u)
	if d.Desired, err = persisted(view.Desired, u.Path); err != nil {
		return d, err
	}
	receipt, err := view.State.Receipt(name)
	if err != nil {
		return d, err
	}
	if receipt != nil {
		if d.Receipt, err = persisted(view.Observed, receipt.Path); err != nil {
			return d, err
		}
	}
	attempt, err := view.State.Attempt(name)
	if err != nil {
		return d, err
	}
	d.LastFailure = report.FailureOf(attempt)
	if r.Runner != nil && !r.Environments.Offline {
		held, err := r.heldUnits(ctx, s, view.Desired, view.Observed)
		if err != nil {
			return d, err
		}
		if held != nil {
			_, d.Held = held(name)
		}
	}
	if d.Events, d.EventsTruncated, err = r.lastChanges(ctx, view, u, receipt); err != nil {
		return d, fmt.Errorf("read the history of %s: %w", s.Refs.Desired, err)
	}
	return d, nil
}

// Text prints the summary, followed by the documents.
func (d Description) Text(now time.Time) string {
	var b strings.Builder
	line := func(name, value string) {
		fmt.Fprintf(&b, "%-13s %s\n", name+":", orDash(strings.Map(printable, value)))
	}
	line("Name", d.Unit)
	line("Environment", d.Environment)
	if d.Desired != nil {
		line("Kind", d.Kind)
	}
	if d.Template != "" {
		line("Template", d.Template)
	}
	state := string(d.Status.Condition)
	if d.Status.Reason != "" {
		state += ": " + d.Status.Reason
	}
	line("State", state)
	if f := d.LastFailure; f != nil {
		line("Last attempt", f.Headline())
		line("Changed", f.Impact())
		line("Attempt run", f.RunURL)
	}
	if d.Held != "" {
		line("Held", d.Held)
	}
	if d.Desired != nil {
		line("Reads from", joined(d.Producers))
		line("Read by", joined(d.Consumers))
	}
	if at := d.Receipt.Path("status", "controller", "observed_at").Str(); at != "" {
		line("Last run", at)
	}
	if page := d.Receipt.Path("status", "controller", "workflow_url").Str(); page != "" {
		line("Workflow", page)
	}
	if len(d.Events) > 0 {
		b.WriteString("\nLast changes:\n")
		for text := range strings.Lines(HistoryTable(d.Events, now)) {
			b.WriteString("  " + text)
		}
	}
	if d.EventsTruncated {
		fmt.Fprintf(&b, "\nSearched the last %d commits. For older changes: gitopsctr history %s --environment %s\n",
			recentCommits, d.Unit, d.Environment)
	}
	for _, part := range []struct {
		title string
		n     *document.Node
	}{{"Desired document", d.Desired}, {"Receipt", d.Receipt}} {
		if part.n == nil {
			continue
		}
		b.WriteString("\n" + part.title + ":\n")
		for text := range strings.Lines(string(document.InspectionYAML(part.n))) {
			b.WriteString("  " + text)
		}
	}
	return b.String()
}

// Node returns the description in JSON form.
func (d Description) Node() *document.Node {
	changes := make([]*document.Node, len(d.Events))
	for i, e := range d.Events {
		changes[i] = document.NewMap(
			document.NewField("revision", document.NewString(e.Revision)),
			document.NewField("time", document.NewString(e.Time.Format(time.RFC3339))),
			document.NewField("by", document.NewString(e.By)),
			document.NewField("source", orNull(e.Source)),
			document.NewField("what", document.NewString(e.What)),
			document.NewField("units", document.NewStrings(e.Units)))
	}
	orNone := func(n *document.Node) *document.Node {
		if n == nil {
			return document.NewNull()
		}
		return n
	}
	return document.NewMap(
		document.NewField("environment", document.NewString(d.Environment)),
		document.NewField("unit", document.NewString(d.Unit)),
		document.NewField("kind", orNull(d.Kind)),
		document.NewField("template", orNull(d.Template)),
		document.NewField("state", document.NewString(string(d.Status.Condition))),
		document.NewField("reason", orNull(d.Status.Reason)),
		document.NewField("held", orNull(d.Held)),
		document.NewField("lastFailure", failureNode(d.LastFailure)),
		document.NewField("readsFrom", document.NewStrings(d.Producers)),
		document.NewField("readBy", document.NewStrings(d.Consumers)),
		document.NewField("changes", document.NewList(changes...)),
		document.NewField("changesTruncated", document.NewBool(d.EventsTruncated)),
		document.NewField("desired", orNone(d.Desired)),
		document.NewField("receipt", orNone(d.Receipt)))
}

func failureNode(f *report.Failure) *document.Node {
	if f == nil {
		return document.NewNull()
	}
	return document.NewMap(
		document.NewField("operation", document.NewString(string(f.Operation))),
		document.NewField("outcome", document.NewString(string(f.Outcome))),
		document.NewField("time", document.NewString(f.Time.Format(time.RFC3339))),
		document.NewField("runUrl", document.NewString(f.RunURL)),
		document.NewField("step", document.NewString(f.Step)),
		document.NewField("planned", document.NewString(f.Planned)),
		document.NewField("dirty", document.NewBool(f.Dirty)),
		document.NewField("changed", document.NewStrings(f.Changed)),
		document.NewField("changedOmitted", document.NewInt(f.ChangedOmitted)))
}
