package plan

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/difference"
)

// A newValue is a promoted value that a commit changes. Either field may be unknown.
type newValue struct {
	value *document.Node
	// producer is the external name of the Unit whose deployment gives the value.
	producer string
}

// promotedChanges words the promoted values of a Unit that the commit changes. current is the Unit's desired spec.
func (s *sourceEdits) promotedChanges(ctx context.Context, reads []desired.PromotedRead, current *document.Node) (why reason.List) {
	next := current
	for _, read := range reads {
		switch v, changes := s.trace(ctx, read); {
		case !changes:
		case v.producer != "":
			why = append(why, reason.Reason{Kind: reason.PromotedUnknown, Detail: phrase.Field(read.At), Unit: v.producer})
		case v.value == nil:
			why = why.And(reason.Edited.Naming(phrase.Field(read.At)))
		default:
			next = next.WithAt(read.At, v.value)
		}
	}
	return difference.Values(current, next).And(why)
}

// trace reports whether the commit may change a value of this environment. It follows references to producers, and to the environment's
// own source.
func (s *sourceEdits) trace(ctx context.Context, read desired.PromotedRead) (_ newValue, changes bool) {
	if s == nil {
		return newValue{}, false
	}
	if s.units[read.Unit] == nil {
		return newValue{}, s.baseUnits[read.Unit] != nil
	}
	if read.Artifact != "" {
		return s.traceResult(ctx, read.Unit)
	}
	if s.tracing[read] { // environments may be promoted from each other
		return newValue{}, false
	}
	s.tracing[read] = true
	defer delete(s.tracing, read)
	d := s.units[read.Unit]
	field := expression.Reference{At: read.Pointer}
	var was *document.Node
	if old := s.baseUnits[read.Unit]; old != nil {
		was, _ = s.base.Expansion().Settings(old).At(read.Pointer) // nil if the field is missing, or part of a reference's value
	}
	is, _ := s.head.Expansion().Settings(d).At(read.Pointer)
	v := newValue{value: is}
	for _, further := range s.readsOf(d) {
		if !field.Overlaps(further.At) {
			continue
		}
		v.value = nil
		if found, changes := s.source(ctx).trace(ctx, further); changes {
			if further.At != read.Pointer {
				found.value = nil
			}
			return found, true
		}
	}
	for _, ref := range d.References() {
		if !ref.ReadsProducer() || !ref.Overlaps(read.Pointer) {
			continue
		}
		v = newValue{producer: s.externalName(ref.Unit)}
		if found, changes := s.traceResult(ctx, ref.Unit); changes {
			return found, true
		}
	}
	return v, !document.Equal(was, is)
}

// traceResult reports whether the commit may give a Unit other results: by an edit of that Unit, or of an Artifact or a promoted value that
// it reads. New outputs of its other producers do not count. They are mostly the addresses of the environment, such as that of a registry.
func (s *sourceEdits) traceResult(ctx context.Context, unit string) (_ newValue, changes bool) {
	d, key := s.units[unit], desired.PromotedRead{Unit: unit, Artifact: "*"}
	if d == nil || s.tracing[key] {
		return newValue{}, false
	}
	s.tracing[key] = true
	defer delete(s.tracing, key)
	changesArtifact := func(ref *expression.Reference) bool {
		if ref.Kind != expression.FromArtifact {
			return false
		}
		_, changes := s.traceResult(ctx, ref.Unit)
		return changes
	}
	changesRead := func(read desired.PromotedRead) bool {
		_, changes := s.source(ctx).trace(ctx, read)
		return changes
	}
	changes = s.edited(ctx)[unit] == inputs.OwnEdit || slices.ContainsFunc(d.References(), changesArtifact) ||
		slices.ContainsFunc(s.readsOf(d), changesRead)
	return newValue{producer: s.externalName(unit)}, changes
}

func (s *sourceEdits) externalName(unit string) string {
	if resource.IsExternal(unit) {
		return unit
	}
	return resource.ExternalName(s.view.Environment, unit)
}

func (s *sourceEdits) readsOf(d *desired.Declaration) []desired.PromotedRead {
	return d.PromotedReads(func(name string) bool { return s.units[name] != nil })
}
