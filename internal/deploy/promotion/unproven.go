package promotion

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// A promotion takes values from a clean state, but source files from the specification revision. Files that the source environment has
// not run cause a warning or, on request, an error.

// An UnprovenError refuses a promotion that brings source which the source environment has not run.
type UnprovenError struct {
	From string
	// Units has one explanation per Unit.
	Units []string
}

func (e *UnprovenError) Error() string {
	return fmt.Sprintf("%s has not deployed the sources in this promotion: %s; converge %s with it first, or promote by a specification revision that %s has run",
		e.From, strings.Join(e.Units, "; "), e.From, e.From)
}

// SameSource reports whether a Unit's source files are known to be the same at two revisions.
type SameSource = func(ctx context.Context, a, b string, u *resource.Unit) bool

// promotedUnits returns the Units that a promotion changes now or after a wait, under their qualified names. Waiting Units have only a source.
func promotedUnits(ctx context.Context, c *desired.Candidate, specification string, same SameSource) []*resource.Unit {
	var out []*resource.Unit
	add := func(name string, u *resource.Unit) {
		if u != nil && u.Metadata.Deletion == nil && u.Source() != nil {
			named := *u
			named.Metadata.Name = name
			out = append(out, &named)
		}
	}
	changed := c.ChangedUnits()
	for _, name := range changed {
		add(name, c.Unit(name))
	}
	for _, d := range c.Decisions {
		if len(d.Waits) == 0 || d.Declaration == nil || d.Declaration.Unit == nil || d.Declaration.Unit.Source() == nil ||
			slices.Contains(changed, d.Unit) {
			continue
		}
		source := d.Declaration.Unit.Source()
		source.Revision = cmp.Or(source.Revision, specification)
		u := &resource.Unit{Kind: d.Declaration.Kind(), Spec: document.NewMap(document.NewField("source", source.Node()))}
		if now := c.Unit(d.Unit); now != nil && now.Source() != nil && now.Source().Path == source.Path &&
			same(ctx, now.Source().Revision, source.Revision, u) {
			continue // its source does not change
		}
		add(d.Unit, u)
	}
	slices.SortFunc(out, func(a, b *resource.Unit) int { return strings.Compare(a.Metadata.Name, b.Metadata.Name) })
	return out
}

// Unproven describes the changed Units whose source files no Unit of the source environment has run.
func (s *Source) Unproven(ctx context.Context, c *desired.Candidate, specification string, same SameSource) ([]string, error) {
	ran, revisions := map[string][]string{}, map[string]string{} // revisions by kind and path, and by Unit
	for _, f := range s.Desired.Files(resource.UnitsPath) {
		name, ok := resource.QualifiedNameOf(f.Path, resource.UnitsPath)
		if !ok {
			continue
		}
		data, err := s.Desired.ReadFile(f.Path)
		if err != nil {
			return nil, err
		}
		u, err := resource.DecodeUnit(f.Path, data)
		if err != nil {
			return nil, err
		}
		if from := u.Source(); from != nil {
			key := u.Kind + " " + from.Path
			if !slices.Contains(ran[key], from.Revision) {
				ran[key] = append(ran[key], from.Revision)
			}
			revisions[name] = from.Revision
		}
	}
	var out []string
	for _, u := range promotedUnits(ctx, c, specification, same) {
		name := u.Metadata.Name
		from := u.Source()
		if slices.ContainsFunc(ran[u.Kind+" "+from.Path], func(revision string) bool { return same(ctx, revision, from.Revision, u) }) {
			continue
		}
		why := s.Environment.Name + " has no Unit with it"
		if at := revisions[name]; at != "" {
			why = fmt.Sprintf("%s runs %s as it was at %s", s.Environment.Name, name, report.Abbreviate(at))
		}
		out = append(out, fmt.Sprintf("%s runs %s as it is at %s, and %s", name, from.Path, report.Abbreviate(from.Revision), why))
	}
	return out, nil
}
