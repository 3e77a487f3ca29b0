package status

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releasenotes"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/texttable"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/unitresult"
)

// A Description holds the details of one Unit.
type Description struct {
	Environment string `json:"environment"`
	Unit        string `json:"unit"`
	Kind        string `json:"kind" document:"nullzero"`
	// Template is the name and abbreviated digest of the StackTemplate, for a Unit of a Stack.
	Template string             `json:"template" document:"nullzero"`
	State    observed.Condition `json:"state"`
	Reason   string             `json:"reason" document:"nullzero"`
	// Lease describes the holder of its lease, if any.
	Lease string `json:"held" document:"nullzero"`
	// LastFailure is the last driver run if it did not succeed.
	LastFailure *report.FailedAttempt `json:"lastFailure"`
	// Producers are the Units that it reads from, Consumers those that read from it, sorted.
	Producers []string `json:"readsFrom"`
	Consumers []string `json:"readBy"`
	// Events are the last changes of its desired document. EventsTruncated reports that older commits may hold further ones.
	Events          []releasenotes.Event `json:"changes"`
	EventsTruncated bool                 `json:"changesTruncated"`
	// Desired and Receipt are the persisted documents; nil when there is none.
	Desired *document.Node `json:"desired"`
	Receipt *document.Node `json:"receipt"`

	// row is the Unit as status shows it, and next its next step.
	row  report.UnitOverview
	next report.Instruction
	// lastSuccess is its last successful run.
	lastSuccess resource.RunStamp
	// repetition says why that run deployed the same version again, or is "".
	repetition string
	// named are the Events, each with the name of its source commit.
	named []releasenotes.Event
}

// Describe returns the details of one Unit.
func (r *Reader) Describe(ctx context.Context, t environment.Target, name string) (Description, error) {
	view, err := r.DesiredView(ctx, t)
	if err != nil {
		return Description{}, err
	}
	u := view.State.Unit(name)
	if _, waits := view.State.Blocks[name]; u == nil && !waits {
		return Description{}, r.UnknownUnit(ctx, view, name)
	}
	if view, err = view.WithConsumers(ctx); err != nil {
		return Description{}, err
	}
	d := Description{Environment: view.Environment, Unit: name,
		Consumers: slices.Concat(view.State.Consumers(name), view.State.ExternalConsumers(name))}
	status, err := view.State.Status(name)
	if err != nil {
		return d, err
	}
	d.State = status.Condition
	d.Reason = status.Reason.String()
	var o outlook
	if t.DesiredRef == "" && t.ObservedRef == "" {
		o = r.readOutlook(ctx, view)
	}
	b, err := r.newBoard(ctx, view, o, name)
	if err != nil {
		return d, err
	}
	b.add(ctx, name, nil)
	d.row = b.status.Units[0]
	d.next = b.status.NextFor(d.row)
	if u == nil {
		return d, nil // it waits for its first document
	}
	d.Kind = u.Kind
	d.Producers = append(u.Producers(), u.ExternalProducers()...)
	d.Template = unitresult.TemplateOf(view.State, u)
	if d.Desired, err = document.Read(view.Desired, u.Path, document.DecodeLenient); err != nil {
		return d, err
	}
	receipt, err := view.State.Receipt(name)
	if err != nil {
		return d, err
	}
	if receipt != nil {
		d.lastSuccess = receipt.LastSuccess()
		d.repetition = repetitionOf(receipt, len(d.Producers) > 0)
		if d.Receipt, err = document.Read(view.Observed, receipt.Path, document.DecodeLenient); err != nil {
			return d, err
		}
	}
	attempt, err := view.State.Attempt(name)
	if err != nil {
		return d, err
	}
	d.LastFailure = report.FailedAttemptOf(attempt)
	d.Lease = b.leases[name].Reason.String()
	if d.Events, d.EventsTruncated, err = r.LastChanges(ctx, view, u, receipt); err != nil {
		return d, fmt.Errorf("read the history of %s: %w", view.Refs.Desired, err)
	}
	d.named = r.withSourceCommits(ctx, d.Events)
	return d, nil
}

// repetitionOf returns the reason for which a Unit's last run deployed the same version again, or "" if the records show no such run.
func repetitionOf(receipt *observed.Receipt, hasProducers bool) string {
	rerun := receipt.Deployment.Rerun
	keptReceipt := rerun.Time != "" && rerun == receipt.LastSuccess()
	switch {
	case !keptReceipt && len(receipt.Deployment.Repaired) == 0:
		return ""
	case hasProducers:
		return "for a reapply or a drift repair, or after a producer had run"
	}
	return "for a reapply or a drift repair"
}

// withSourceCommits returns a copy of some events in which What also names the source commit, with its subject if that can be read.
func (r *Reader) withSourceCommits(ctx context.Context, events []releasenotes.Event) []releasenotes.Event {
	events = slices.Clone(events)
	for i, e := range events {
		if e.Source == "" {
			continue
		}
		name := report.ReleaseName{Revision: e.Source}
		if commit, err := r.Environments.Store.SourceSnapshot(ctx, e.Source); err == nil {
			name.Subject = commit.Title()
		}
		events[i].What += ", from " + name.Masked(r.Redact).Shortened(report.LongestSubject).String()
	}
	return events
}

// Text prints the summary, followed by the documents.
func (d Description) Text(now time.Time) string {
	var b strings.Builder
	line := func(name, value string) {
		fmt.Fprintf(&b, "%-13s %s\n", name+":", texttable.OrDash(strings.Map(texttable.Printable, value)))
	}
	line("Name", d.Unit)
	line("Environment", d.Environment)
	if d.Desired != nil {
		line("Kind", d.Kind)
	}
	if d.Template != "" {
		line("Template", d.Template)
	}
	line("State", d.row.Headline())
	if next := d.next.Lines(); len(next) > 0 {
		line("Next", next[0])
		for _, remark := range next[1:] {
			fmt.Fprintf(&b, "%-13s %s\n", "", remark)
		}
	}
	if f := d.LastFailure; f != nil {
		line("Last attempt", f.Headline())
		line("Changed", f.Impact())
		line("Attempt run", f.RunURL)
	}
	if d.Lease != "" {
		line("Lease", d.Lease)
	}
	if d.Desired != nil {
		line("Reads from", wording.List(d.Producers))
		line("Read by", wording.List(d.Consumers))
	}
	if d.lastSuccess.Time != "" {
		line("Last run", d.lastSuccess.Time)
	}
	if d.repetition != "" {
		line("Ran again", d.repetition)
	}
	if d.lastSuccess.URL != "" {
		line("Workflow", d.lastSuccess.URL)
	}
	if len(d.Events) > 0 {
		b.WriteString("\nLast changes:\n")
		for text := range strings.Lines(releasenotes.HistoryTable(d.named, now)) {
			b.WriteString("  " + text)
		}
	}
	if d.EventsTruncated {
		fmt.Fprintf(&b, "\nSearched the last %d commits. For older changes: gitopsctr history %s --environment %s\n",
			inspect.RecentCommits, d.Unit, d.Environment)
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
	if hint := inspect.MissingOutputs(d.Receipt, d.Environment, d.Unit); hint != "" {
		b.WriteString("\n" + hint + "\n")
	}
	return b.String()
}

// Node returns the description in JSON form.
func (d Description) Node() *document.Node { return document.From(d) }
