package plan

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// leadWithOwnChange rewrites the reason why a Unit changes, so that it starts with the edit that the user made. For example,
// "unit specification changed" becomes "terraform.variables.size changed". Causes that come from producers follow it. spec
// is the new spec of the Unit.
func (s *summary) leadWithOwnChange(ctx context.Context, r *report.UnitResult, d *desired.Decision, spec *document.Node) {
	old := s.known.current(r.Unit)
	hasDocument := d.Declaration != nil && d.Declaration.Unit != nil
	if old == nil || !hasDocument || r.Teardown() {
		return
	}
	var own []string
	for _, f := range d.Declaration.Unit.Spec.Without("source").Fields() {
		own = append(own, editedFields(f.Key, old.Spec.Get(f.Key), spec.Get(f.Key), f.Value)...)
	}
	if file := s.changedSource(ctx, r.Unit).File; file != "" {
		own = append(own, file)
	}
	if len(own) == 0 {
		return
	}
	causes := []string{wording.Some(own, 3) + " changed"}
	rest, ok := strings.CutPrefix(r.Reason, d.Causes.String())
	if !ok || len(d.Causes) == 0 {
		r.Reason = causes[0] + "; " + r.Reason
		return
	}
	for _, cause := range d.Causes {
		alreadyNamed := cause.Kind == desired.SpecChange || cause.Kind == desired.InputChange || cause.Text == causes[0]
		if !alreadyNamed {
			causes = append(causes, cause.Text)
		}
	}
	r.Reason = strings.Join(causes, "; ") + rest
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
