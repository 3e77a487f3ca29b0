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

// A promotion takes values from a proven state, and source files from the specification revision. Nothing says that the source
// environment ever ran these files, so what it did not run is told, and refused if that is asked for.

// An UnprovenError refuses a promotion that brings source which the source environment has not run.
type UnprovenError struct {
	From string
	// Units say of each such Unit what is not proven.
	Units []string
}

func (e *UnprovenError) Error() string {
	return fmt.Sprintf("%s has not deployed the sources in this promotion: %s; converge %s with it first, or promote by a specification revision that %s has run",
		e.From, strings.Join(e.Units, "; "), e.From, e.From)
}

// SameSource tells whether a Unit's source files are known to be the same at two revisions.
type SameSource = func(ctx context.Context, a, b string, u *resource.Unit) bool

// brought are the Units that a promotion changes, now or when what they wait for is there, by their qualified names; of those that wait
// only the source is known.
func brought(ctx context.Context, c *desired.Candidate, specification string, same SameSource) []*resource.Unit {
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
			continue // it has that already
		}
		add(d.Unit, u)
	}
	slices.SortFunc(out, func(a, b *resource.Unit) int { return strings.Compare(a.Metadata.Name, b.Metadata.Name) })
	return out
}

// Unproven says of the Units that a promotion changes which of them run source files that no Unit of the source environment has run.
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
	for _, u := range brought(ctx, c, specification, same) {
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
