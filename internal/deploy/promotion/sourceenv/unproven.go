package sourceenv

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// A promotion takes values from a clean state, but source files from the specification revision. These may be files that the source
// environment has not run.

// Unproven describes the changed Units of a target whose source files no Unit of the source environment has run.
func (s *Source) Unproven(ctx context.Context, files *inputs.Comparer, target string, c *desired.Candidate, specification string) ([]string, error) {
	state, err := s.State()
	if err != nil {
		return nil, err
	}
	var out []string
	promoted := promotedUnits(ctx, files, target, c, specification)
	for _, name := range slices.Sorted(maps.Keys(promoted)) {
		u := promoted[name]
		runs := func(theirs string) bool { return sameShared(ctx, files, u, u.At(state.Unit(theirs).Source().Revision)) }
		if slices.ContainsFunc(deployersOf(state, u), runs) {
			continue
		}
		why := s.Environment.Name + " has no Unit with it"
		if theirs := state.Unit(name); theirs != nil && theirs.Source() != nil {
			why = fmt.Sprintf("%s runs %s as it was at %s", s.Environment.Name, name, report.Abbreviate(theirs.Source().Revision))
		}
		out = append(out, fmt.Sprintf("%s runs %s as it is at %s, and %s", name, u.Source.Path, report.Abbreviate(u.Source.Revision), why))
	}
	return out, nil
}

// promotedUnits returns the inputs of the Units that a promotion changes now or after a wait, with their new revisions.
func promotedUnits(ctx context.Context, files *inputs.Comparer, target string, c *desired.Candidate, specification string) map[string]inputs.Unit {
	out := map[string]inputs.Unit{}
	changed := c.ChangedUnits()
	for _, name := range changed {
		if u := c.Unit(name); u != nil && u.Metadata.Deletion == nil && u.Source() != nil {
			out[name] = inputs.OfDesired(target, u)
		}
	}
	for _, d := range c.Decisions {
		hasSource := d.Declaration != nil && d.Declaration.Unit != nil && d.Declaration.Unit.Source() != nil
		if len(d.Waits) == 0 || !hasSource || slices.Contains(changed, d.Unit) {
			continue
		}
		u := inputs.OfAuthored(target, d.Declaration.Unit)
		u.Source.Revision = cmp.Or(u.Source.Revision, specification)
		if now := c.Unit(d.Unit); now == nil || !hasFiles(ctx, files, now.Source(), u) {
			out[d.Unit] = u
		}
	}
	return out
}

// hasFiles reports whether a source, which may be nil, has the directory and the input files of a Unit.
func hasFiles(ctx context.Context, files *inputs.Comparer, source *resource.Source, u inputs.Unit) bool {
	return source != nil && source.Path == u.Source.Path && files.Same(ctx, u, source.Revision, u.Source.Revision)
}
