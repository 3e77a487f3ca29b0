package plan

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// leadWithOwnChange rewrites the reason why a Unit changes, so that it starts with the edit that the user made. For example,
// "unit specification changed" becomes "terraform.variables.size changed". Causes that come from producers follow it. spec
// is the new spec of the Unit.
func (s *summary) leadWithOwnChange(ctx context.Context, r *report.UnitResult, d *desired.Decision, spec *document.Node) {
	old := s.known.current(r.Unit)
	hasDocument := d.Declaration != nil && d.Declaration.Unit != nil
	// A proposed candidate has no documents. Its causes name everything but external inputs, such as a shared module.
	mayKnowMore := hasDocument || d.Causes.Has(reason.ContentChanged)
	if old == nil || !mayKnowMore || r.Teardown() {
		return
	}
	var own []string
	if hasDocument {
		for _, f := range d.Declaration.Unit.Spec.Without("source").Fields() {
			own = append(own, editedFields(f.Key, old.Spec.Get(f.Key), spec.Get(f.Key), f.Value)...)
		}
	}
	edited := s.withChangedFiles(ctx, r.Unit, own)
	if len(edited) == 0 {
		return
	}
	if startsWithCauses := len(d.Causes) > 0 && len(r.Reason) > 0 && r.Reason[:1].Equal(d.Causes.Reason()); !startsWithCauses {
		r.Reason = edited.And(r.Reason)
		return
	}
	others := slices.DeleteFunc(slices.Clone(reason.List(d.Causes)), func(cause reason.Reason) bool {
		return reason.List{cause}.Has(reason.SpecChanged, reason.FilesChanged, reason.ContentChanged) || edited.Equal(reason.List{cause})
	})
	r.Reason = slices.Concat(edited, others, r.Reason[1:])
}

// withChangedFiles returns the reason that names a Unit's edited fields and files, or nil. It names a file only if no other input has
// changed. Of several, the first may be one that the Unit never reads, such as the var file of another environment.
func (s *summary) withChangedFiles(ctx context.Context, name string, edited []string) reason.List {
	var unnamed reason.List
	switch change := s.changedSource(ctx, name); {
	case change.File == "":
	case change.Several:
		unnamed = reason.FilesChanged.List()
	default:
		edited = append(edited, change.File)
	}
	if len(edited) == 0 {
		return unnamed
	}
	return reason.Edited.NamingSome(edited, 3).And(unnamed)
}

// editedFields returns the paths of the fields that differ between old and next because the user edited a literal
// value. It leaves out fields whose new value comes from a reference.
func editedFields(path string, old, next, authored *document.Node) []string {
	switch {
	case document.Equal(old, next):
		return nil
	case !isMap(old) || !isMap(next) || !isMap(authored):
		if document.Equal(next, authored) {
			return []string{path}
		}
		return nil
	case slices.ContainsFunc(authored.Fields(), func(f document.Field) bool { return next.Get(f.Key) == nil }):
		return nil // authored is a reference: its keys were replaced by those of the resolved mapping
	}
	var paths []string
	for _, f := range authored.Fields() {
		paths = append(paths, editedFields(path+"."+f.Key, old.Get(f.Key), next.Get(f.Key), f.Value)...)
	}
	for _, f := range old.Fields() {
		if next.Get(f.Key) == nil && !f.Value.IsNull() {
			paths = append(paths, path+"."+f.Key)
		}
	}
	return paths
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

// failsWith is plannedWith for a plan that has failed.
func failsWith(awaited []report.Awaited, unknown bool) reason.List {
	if unknown {
		return waitsOn(awaited).And(reason.FailsWithUnknownValues.List())
	}
	return waitsOn(awaited).And(reason.FailsWithLastValues.List())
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
		isListed := func(value reason.Reason) bool { return value.Detail == a.Value && value.Causes.Equal(a.Cause) }
		if !slices.ContainsFunc(values, isListed) {
			values = append(values, reason.Reason{Kind: reason.Value, Detail: a.Value, Causes: a.Cause})
		}
	}
	return values
}
