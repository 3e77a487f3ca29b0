package forecast

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/difference"
)

// leadWithOwnChange rewrites the reason why a Unit changes, so that it starts with the edit that the user made. For example,
// "unit specification changed" becomes "terraform.variables.size changed". Promoted values and producers with new
// values follow it. spec is the new spec of the Unit.
func (s *summary) leadWithOwnChange(ctx context.Context, r *report.UnitResult, d *desired.Decision, spec *document.Node) {
	old := s.known.current(r.Unit)
	if old == nil || r.Teardown() {
		return
	}
	var next difference.Version
	if hasDocument := d.Declaration != nil && d.Declaration.Unit != nil; hasDocument {
		next = difference.Version{Kind: d.Declaration.Kind(), Spec: spec, References: d.Declaration.References(), Declared: true}
	} else { // as in a proposed candidate
		next = difference.Stored(s.known.next, s.known.next.Unit(r.Unit))
	}
	change := difference.Between(difference.Stored(s.known.view.State, old), next)
	change.Files = s.changedSource(ctx, r.Unit).Files
	edited := change.Edits(phrase.Field).And(change.Promoted)
	if len(edited) == 0 {
		return
	}
	if startsWithCauses := len(d.Causes) > 0 && len(r.Reason) > 0 && r.Reason[:1].Equal(d.Causes.Reason()); !startsWithCauses {
		r.Reason = edited.And(withoutEdits(r.Reason, edited))
		return
	}
	others := slices.DeleteFunc(slices.Clone(reason.List(d.Causes)), func(cause reason.Reason) bool {
		isModule := cause.Kind == reason.ExternalInputChanged && slices.Contains(change.Files.Modules, cause.Detail)
		isIdleProducer := change.SameValues && reason.List{cause}.Has(reason.NewResults, reason.NewArtifacts)
		isReworded := reason.List{cause}.Has(reason.SpecChanged, reason.FilesChanged, reason.ContentChanged, reason.Edited,
			reason.VersionChanged, reason.SamePromotedValues)
		return isModule || isIdleProducer || isReworded
	})
	r.Reason = edited.And(withoutEdits(others.And(r.Reason[1:]), edited))
}

// withoutEdits returns reasons without those that only repeat fields or files which edited names.
func withoutEdits(reasons, edited reason.List) reason.List {
	var named []string
	for _, edit := range edited {
		named = append(named, edit.EditedNames()...)
	}
	isNew := func(name string) bool { return !slices.Contains(named, name) }
	return slices.DeleteFunc(slices.Clone(reasons), func(r reason.Reason) bool {
		names := r.EditedNames()
		return len(names) > 0 && r.More == 0 && !slices.ContainsFunc(names, isNew)
	})
}

// draftWithDefaults returns the draft of a waiting Unit with the defaults that its desired document has, so that they do not count as edits.
func draftWithDefaults(d *desired.Decision) *document.Node {
	draft := *d.Declaration.Unit
	draft.Spec = d.Draft
	spec, err := draft.Normal(nil)
	if err != nil { // a placeholder may have the wrong type
		return d.Draft
	}
	return spec
}

func isMap(n *document.Node) bool { return n != nil && n.Kind == document.Map }

// waitsOn returns the reason of a Unit that is not planned for want of values.
func waitsOn(awaited []report.Awaited) reason.List {
	return reason.AwaitsValues.Quoting(awaitedValues(awaited))
}

// plannedWith returns the reason of an approximate plan. unknown is set if the plan left the values unknown, instead of using the last.
func plannedWith(awaited []report.Awaited, unknown bool) reason.List {
	if unknown {
		return reason.PlannedWithUnknownValues.Quoting(awaitedValues(awaited))
	}
	return reason.PlannedWithLastValues.Quoting(awaitedValues(awaited))
}

// assuming is plannedWith for a plan that starts.
func assuming(unknown bool) reason.List {
	if unknown {
		return reason.WithUnknownValues.List()
	}
	return reason.WithLastValues.List()
}

// awaitedValues lists the awaited values with their causes, without duplicates.
func awaitedValues(awaited []report.Awaited) (values reason.List) {
	for _, a := range awaited {
		name := a.Value
		if producer, field, _ := strings.Cut(name, "."); strings.HasPrefix(field, "applied.") {
			name = "the result of " + producer // init writes such a reference for a reader of remote state
		}
		isListed := func(value reason.Reason) bool { return value.Detail == name && value.Causes.Equal(a.Cause) }
		if !slices.ContainsFunc(values, isListed) {
			values = append(values, reason.Reason{Kind: reason.Value, Detail: name, Causes: a.Cause})
		}
	}
	return values
}
