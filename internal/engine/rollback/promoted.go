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
func (b *Builder) restorePromoted(t tree) error {
	// Keep the present promotion's reviewed plan. Restoring the target's plan would let it approve a second deployment.
	t.replace(b.Head, promotionrecord.PlanPath)
	record, err := origin.RecordsAt(b.Head).Promoted()
	if record == nil {
		return err
	}
	earlier, err := origin.RecordsAt(b.Target).Promoted()
	if err != nil {
		return err
	}
	record.Restore(earlier, b.materialized)
	for name, data := range b.derived {
		t.write(references.Path(name), data)
	}
	data, err := record.Encode()
	t.write(promotionrecord.Path, data)
	return err
}

// deriveRecords reconstructs the reference records that the target lacks, as a target from an older release may. Such a
// record lists the references that a Unit's values came from. Under `promote: proven`, a restored Unit without one would get
// no new values from its producers until it is promoted again.
func (b *Builder) deriveRecords(ctx context.Context, view *environment.View) (err error) {
	b.derived = map[string][]byte{}
	if !origin.RecordsAt(b.Head).Proven() {
		return nil
	}
	for _, name := range b.materialized {
		u := b.historic.Unit(name)
		if b.files.BlobID(references.Path(name)) != "" || len(u.Producers())+len(u.ExternalProducers()) == 0 {
			continue
		}
		if record := view.ExactReferences(ctx, b.atTarget, u); record != nil {
			if b.derived[name], err = record.Encode(u.Spec); err != nil {
				return err
			}
		}
	}
	return nil
}

// onlyFilesDiffer reports whether a restored Unit differs from its present declaration only in its source files, and
// the record of promoted Units pins those. Such a Unit can stay bound to the present Stack, and keeps receiving new
// values from its producers.
func (b *Builder) onlyFilesDiffer(is, was *observed.Root, unit string) bool {
	declared := func(root *observed.Root) *document.Node {
		return root.ProjectedUnits().Get(unit)
	}
	now, then := declared(is), declared(was)
	if !origin.RecordsAt(b.Head).Proven() || b.translated[is.Name] {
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
