package rollback

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// restorePromoted resets the restored Units in the record of promoted Units to the commits that they had at the
// target. Otherwise a run without documents would deploy the newer commits again once the hold is lifted.
func (b treeBuilder) restorePromoted() error {
	// Keep the present promotion's reviewed plan. Restoring the target's plan would let it approve a second deployment.
	b.tree.replace(b.states.head, promotionrecord.PlanPath)
	b.tree.replace(b.states.head, promotionrecord.HotfixesPath) // a later rollback may return to any of them
	record, err := origin.RecordsAt(b.states.head).Promoted()
	if record == nil {
		return err
	}
	earlier, err := origin.RecordsAt(b.states.target).Promoted()
	if err != nil {
		return err
	}
	record.Restore(earlier, b.chosen.units)
	for name, data := range b.derived {
		b.tree.write(references.Path(name), data)
	}
	data, err := record.Encode()
	b.tree.write(promotionrecord.Path, data)
	return err
}

// deriveRecords reconstructs the reference records that the target lacks, as a target from an older release may. Such a
// record lists the references that a Unit's values came from. Under `promote: proven`, a restored Unit without one would get
// no new values from its producers until it is promoted again. The records are returned encoded, by Unit.
func deriveRecords(ctx context.Context, view *environment.View, s *states, restored unitSet) (derived map[string][]byte, err error) {
	if !origin.RecordsAt(s.head).Proven() {
		return nil, nil
	}
	derived = map[string][]byte{}
	for _, name := range restored {
		u := s.historic.Unit(name)
		if s.files.BlobID(references.Path(name)) != "" || len(u.Producers())+len(u.ExternalProducers()) == 0 {
			continue
		}
		if record := view.ExactReferences(ctx, s.atTarget, u); record != nil {
			if derived[name], err = record.Encode(u.Spec); err != nil {
				return nil, err
			}
		}
	}
	return derived, nil
}

// onlyFilesDiffer reports whether a restored Unit differs from its present declaration only in its source files, and
// the record of promoted Units pins those. Such a Unit can stay bound to the present Stack, and keeps receiving new
// values from its producers.
func (s *states) onlyFilesDiffer(is, was *observed.Root, unit string) bool {
	declared := func(root *observed.Root) *document.Node {
		return root.ProjectedUnits().Get(unit)
	}
	now, then := declared(is), declared(was)
	if !origin.RecordsAt(s.head).Proven() || s.translated[is.Name] {
		return false
	}
	if !stack.IsBound(was.Spec, unit) || !stack.IsActive(is.Spec) {
		return false
	}
	// Compare the two declarations apart from their source revisions.
	if revision := now.Path("spec", "source", "revision"); revision != nil && then.Path("spec", "source", "revision") != nil {
		then = then.WithAt("/spec/source/revision", revision)
	}
	same := document.Equal(now, then) && document.Equal(is.Spec.Get("artifactImports"), was.Spec.Get("artifactImports"))
	err := expression.Walk("", now.Get("spec"), func(r *expression.Reference) error {
		same = same && r.Kind != expression.FromEnvironment // it would read the present Environment, which may differ
		return nil
	})
	if err != nil {
		return false // an invalid reference cannot be compared
	}
	return same
}
