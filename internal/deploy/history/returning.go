package history

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// RecentRollbacks returns the last rollbacks of a desired branch, newest first.
func RecentRollbacks(ctx context.Context, store *gitstate.Store, head *gitstate.Snapshot) ([]holds.Rollback, error) {
	if head.Revision() == "" {
		return nil, nil
	}
	rollbacks, err := holds.RecentRollbacks(ctx, store, head)
	store.Remote.Expect(func() []string { return withdrawnCommits(rollbacks) })
	return rollbacks, err
}

// withdrawnCommits returns the source commits that the Units had before their rollbacks.
func withdrawnCommits(rollbacks []holds.Rollback) (commits []string) {
	for _, rollback := range rollbacks {
		for _, name := range rollback.Units {
			if u := observed.UnitIn(rollback.Before, name); u != nil && u.Source() != nil {
				commits = append(commits, u.Source().Revision)
			}
		}
	}
	return commits
}

// A Candidate is a desired state that is not published yet. *desired.Candidate implements it.
type Candidate interface {
	// Unit returns the document of a Unit, or nil.
	Unit(name string) *resource.Unit
}

// Returning returns the Units to which a candidate gives the release that a rollback took from them. now is the state that the candidate
// is built on.
func Returning(ctx context.Context, files Files, rollback holds.Rollback, now *observed.State,
	c Candidate) (units []string) {
	compare := Comparer{Files: files, Environment: now.Environment}
	for _, name := range rollback.Units {
		withdrawn := observed.UnitIn(rollback.Before, name)
		next := c.Unit(name)
		if !VersionOf(withdrawn).Exists() || !VersionOf(next).Exists() {
			continue
		}
		current := observed.UnitIn(now.Desired.Tree, name)
		if unchanged := current != nil && current.Metadata.Deletion == nil && document.Equal(current.Spec, next.Spec); unchanged {
			continue // no files need to be fetched
		}
		restored := observed.UnitIn(rollback.Commit, name)
		fields := undoneFields(withdrawn, restored, references.Read(rollback.Before, name, withdrawn.Spec))
		hasRelease := func(u *resource.Unit) bool {
			if u == nil || u.Metadata.Deletion != nil {
				return false
			}
			return sameFields(fields, withdrawn.Spec, u.Spec) && compare.sameFiles(ctx, VersionOf(withdrawn), VersionOf(u))
		}
		if hasRelease(next) && !hasRelease(restored) && !hasRelease(current) {
			units = append(units, name)
		}
	}
	return units
}

// undoneFields returns the JSON Pointers of the settings and promoted values that a rollback changed. Values from producers are not part
// of the Unit's own release. restored may be nil.
func undoneFields(withdrawn, restored *resource.Unit, read references.Record) []string {
	if restored == nil {
		return nil
	}
	var fields []string
	for _, u := range []*resource.Unit{withdrawn, restored} {
		fields = append(fields, leaves("", resource.SpecSettings(u.Spec))...)
	}
	return slices.DeleteFunc(fields, func(field string) bool {
		fromProducer := slices.ContainsFunc(read, func(ref *expression.Reference) bool { return ref.ReadsProducer() && ref.Overlaps(field) })
		return fromProducer || sameFields([]string{field}, withdrawn.Spec, restored.Spec)
	})
}

// leaves returns the JSON Pointers of the values below a node that have no fields.
func leaves(at string, n *document.Node) (pointers []string) {
	if len(n.Fields()) == 0 {
		return []string{at}
	}
	for _, f := range n.Fields() {
		pointers = append(pointers, leaves(at+"/"+document.PointerToken(f.Key), f.Value)...)
	}
	return pointers
}

// sameFields reports whether each field has one value in both specs, or is in neither.
func sameFields(fields []string, a, b *document.Node) bool {
	return !slices.ContainsFunc(fields, func(field string) bool {
		ours, errA := a.At(field)
		theirs, errB := b.At(field)
		if errA != nil || errB != nil {
			return errA == nil || errB == nil
		}
		return !document.Equal(ours, theirs)
	})
}
