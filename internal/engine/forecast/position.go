package forecast

import (
	"context"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releasenotes"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// setPosition chooses the line that an annotation about a changed Unit points to. It is the first changed field of the
// Unit's document, or else the first changed line of its source files, or else spec.source. spec is the new spec of the
// Unit.
func (s *summary) setPosition(ctx context.Context, r *report.UnitResult, d *desired.Decision, spec *document.Node) {
	if d.Declaration == nil || d.Declaration.Unit == nil {
		return
	}
	old := document.NewMap()
	if u := s.known.current(r.Unit); u != nil {
		old = u.Spec
	}
	pointer := firstDifference("", resource.SpecSettings(old), resource.SpecSettings(spec))
	filesMayDiffer := d.Causes.Has(reason.FilesChanged, reason.ExternalInputChanged, reason.SpecChanged)
	if pointer == "" && filesMayDiffer {
		pointer = "/source"
		if at := s.changedSource(ctx, r.Unit); at.File != "" {
			r.Position = report.Position{File: at.File, Line: at.Line}
			return
		}
	}
	for pointer != "" && !d.Declaration.Stored { // use the nearest enclosing field that the authored file has
		if line, column := d.Declaration.Unit.Spec.Locate(pointer); line > 0 {
			r.Position = report.Position{File: d.Declaration.File, Line: int(line), Column: int(column), Pointer: "/spec" + pointer}
			return
		}
		pointer = pointer[:strings.LastIndexByte(pointer, '/')]
	}
}

// changedSource returns the first changed line in a Unit's source files, or the zero value if it is unknown.
func (s *summary) changedSource(ctx context.Context, name string) releasenotes.SourceChange {
	old, next := s.known.current(name), s.known.next.Unit(name)
	if old == nil || next == nil {
		return releasenotes.SourceChange{}
	}
	if old.Source() == nil || next.Source() == nil {
		return releasenotes.SourceChange{}
	}
	return s.changedLine(ctx, old.Source().Revision, next.Source().Revision, next.Unit)
}

// firstDifference returns the pointer of the first field of next that differs from old.
func firstDifference(at string, old, next *document.Node) string {
	if !isMap(old) || !isMap(next) {
		return at
	}
	for _, f := range next.Fields() {
		if before := old.Get(f.Key); before == nil || !document.Equal(before, f.Value) {
			return firstDifference(at+"/"+document.PointerToken(f.Key), before, f.Value)
		}
	}
	return at
}
