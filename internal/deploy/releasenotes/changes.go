package releasenotes

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/difference"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// ChangesOf lists, for status, how a candidate changes the Units of an environment. The candidate is the desired state that the next
// apply or promotion would publish, and view has the current one.
//
// It lists only changes that a user made to documents or source files. It leaves out a new commit or input hash with equal content, and
// new values from the Units that a Unit reads, which result from the changes of those Units. A new Stack is one change, not one per
// Unit.
func (r *Describer) ChangesOf(ctx context.Context, view *environment.View, c *desired.Candidate) []report.UnitChange {
	d := &differ{describer: r, view: view, candidate: c, namer: r.NewNamer(view.Scope)}
	roots, _ := view.State.Roots.All() // the build has read them
	changes := []report.UnitChange{}
	for _, decision := range c.Decisions {
		stack := resource.StackOf(decision.Unit)
		inNewStack := stack != "" && roots.Stack(stack) == nil
		if !inNewStack || decision.MovedFrom != "" {
			changes = append(changes, d.unit(ctx, decision)...)
			continue
		}
		if len(changes) == 0 || changes[len(changes)-1].Unit != stack { // the decisions of a Stack are adjacent
			changes = append(changes, report.UnitChange{Unit: stack, Subject: "new Stack"})
		}
	}
	return changes
}

// A differ compares the desired Units of a view with those of a candidate.
type differ struct {
	describer *Describer
	view      *environment.View
	candidate *desired.Candidate
	namer     *Namer
}

// unit returns the changes of one Unit.
func (d *differ) unit(ctx context.Context, decision desired.Decision) []report.UnitChange {
	current := d.view.State.Unit(cmp.Or(decision.MovedFrom, decision.Unit))
	_, alreadyBlocked := d.view.State.Blocks[decision.Unit]
	switch {
	case current != nil && current.Metadata.Deletion != nil:
		return nil
	case decision.Disposition == desired.Marked:
		return []report.UnitChange{d.edit(decision, "marked for deletion")}
	case decision.Declaration == nil: // the Unit has no document
		return nil
	case current == nil && alreadyBlocked: // the Unit was applied before, and still waits for its inputs
		return nil
	case current == nil:
		return []report.UnitChange{d.edit(decision, "new Unit")}
	case decision.Disposition == desired.Resolved && d.candidate.Keeps(current):
		return nil
	}
	if d.describer.Runner.CarriesTo(ctx, d.view, decision.Unit, decision.Source) {
		decision.Source = current.Source() // only the settings of other environments differ
	}
	changes := slices.Concat(d.fields(decision, current), d.source(ctx, decision, current))
	if decision.Disposition == desired.Resolved {
		d.nameVersions(ctx, changes, current.Unit, d.candidate.Unit(decision.Unit))
	}
	if decision.MovedFrom != "" {
		return append(changes, d.edit(decision, "moved from "+decision.MovedFrom))
	}
	if len(changes) > 0 || alreadyBlocked {
		return changes
	}
	// No field or file differs. The Unit still changes if it would now fail or wait, or if its input hash changes.
	before := current.Source()
	next := decision.Source
	switch {
	case decision.Err != nil:
		return []report.UnitChange{d.edit(decision, "fails: "+wording.FirstLine(decision.Err.Error()))}
	case decision.Reason != "":
		return []report.UnitChange{d.edit(decision, "waits: "+decision.Reason)}
	case before != nil && next != nil && before.InputHash != next.InputHash:
		return []report.UnitChange{d.edit(decision, "document")}
	}
	return nil
}

// edit returns a change of a Unit's document.
func (d *differ) edit(decision desired.Decision, subject string) report.UnitChange {
	change := report.UnitChange{Unit: decision.Unit, Subject: d.describer.Redact(subject)}
	if decision.Declaration != nil && decision.Declaration.Owner == nil {
		change.Files = []string{decision.Declaration.File}
	}
	return change
}

// fields returns a change for each field of the spec that differs. It returns none for a waiting Unit, which has no resolved spec yet.
func (d *differ) fields(decision desired.Decision, current *observed.Unit) (changes []report.UnitChange) {
	next := d.candidate.Unit(decision.Unit)
	if next == nil || decision.Disposition != desired.Resolved {
		return nil
	}
	declared := difference.Version{Kind: next.Kind, Spec: next.Spec, References: decision.Declaration.References()}
	return d.between(decision, current.Spec, next.Spec, difference.Between(difference.Stored(d.view.State, current), declared).Fields)
}

// between returns a change for each of some fields in which two specs of a Unit differ.
func (d *differ) between(decision desired.Decision, before, after *document.Node, fields []string) (changes []report.UnitChange) {
	for _, pointer := range fields {
		change := d.edit(decision, pointer)
		from := d.versionAt(before, pointer)
		if to := d.versionAt(after, pointer); from != to {
			change.From = from
			change.To = to
		}
		changes = append(changes, change)
	}
	return changes
}

func (d *differ) versionAt(spec *document.Node, pointer string) string {
	value, _ := spec.At(pointer) // nil for a field that only the other spec has
	return d.describer.versionLabel(value)
}

// source returns a change if the Unit's files, including shared modules, differ between its current and its next revision.
func (d *differ) source(ctx context.Context, decision desired.Decision, current *observed.Unit) []report.UnitChange {
	before := current.Source()
	next := decision.Source
	if before == nil || next == nil || before.Revision == next.Revision {
		return nil
	}
	change := report.UnitChange{Unit: decision.Unit, Subject: report.SourceSubject,
		From: report.Abbreviate(before.Revision), To: report.Abbreviate(next.Revision)}
	u := inputs.OfDesired(d.view.Environment, current.Unit)
	files, err := d.namer.files.Changed(ctx, u, before.Revision, next.Revision)
	if err == nil && len(files) == 0 { // it keeps its version, but runs for a foreign setting unless its result is carried
		files, err = d.namer.files.WithForeignSettings().Changed(ctx, u, before.Revision, next.Revision)
	}
	switch {
	case err != nil:
		change.Subject = "source (not compared)"
	case len(files) == 0:
		return nil
	}
	change.Files = files
	if err == nil {
		from := d.namer.Name(ctx, history.VersionOf(current.Unit))
		to := d.namer.Name(ctx, history.Version{Kind: current.Kind, Source: next, Spec: current.Spec})
		if isRollback := d.candidate == nil; !isRollback { // a rollback names its target as history does
			to = d.namer.lastEdit(ctx, to, before.Revision, files)
		}
		change.Releases = move(from.Commit(), to.Commit())
	}
	return []report.UnitChange{change}
}

// nameVersions gives one of a Unit's changes the names of its two versions, if they differ. That is the field with a part of the version,
// or else the files. Without either, as for a digest in a field of its own, the names precede the first change.
func (d *differ) nameVersions(ctx context.Context, changes []report.UnitChange, current, next *resource.Unit) {
	if len(changes) == 0 {
		return
	}
	from, to := d.namer.Name(ctx, history.VersionOf(current)), d.namer.Name(ctx, history.VersionOf(next))
	names := move(from, to)
	if from.Version == to.Version || names == "" {
		return
	}
	at := slices.IndexFunc(changes, func(c report.UnitChange) bool { return c.To != "" && strings.Contains(to.Version, c.To) })
	if at < 0 {
		at = slices.IndexFunc(changes, func(c report.UnitChange) bool { return c.Subject == report.SourceSubject })
	}
	if at < 0 {
		changes[0].Releases = names + ", " + changes[0].Description()
		return
	}
	changes[at].Releases = names
}
