package sourceenv

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A RolledBack is an environment after a rollback. It finds the withdrawn release in the environments that were promoted from it, directly
// or through others.
type RolledBack struct {
	Tracer            *Tracer
	Files             *inputs.Comparer
	CounterpartFinder observed.CounterpartFinder
	// After is the environment with the rollback, Target the desired commit that it restored, and Units the Units that it changed.
	After  *EnvironmentState
	Target string
	Units  []string
}

// StillIn returns the Units of another environment that have a change which the rollback has withdrawn, sorted.
func (r RolledBack) StillIn(ctx context.Context, promoted *EnvironmentState) (units []string, _ error) {
	for _, name := range promoted.State.Names() {
		u := promoted.State.Unit(name)
		if u.Metadata.Deletion != nil {
			continue
		}
		for _, restored := range r.CounterpartFinder.Counterparts(r.After.State, u.CounterpartKey()) {
			has, err := r.hasWithdrawn(ctx, promoted, u, restored)
			if err != nil {
				return nil, err
			}
			if has {
				units = append(units, name)
				break
			}
		}
	}
	return units, nil
}

// hasWithdrawn reports whether a Unit was promoted from a state after the rollback's target, and has a change that the rollback undoes in
// one of its counterparts.
func (r RolledBack) hasWithdrawn(ctx context.Context, promoted *EnvironmentState, u, restored *observed.Unit) (bool, error) {
	if !slices.Contains(r.Units, restored.Name) {
		return false, nil
	}
	source, err := r.promotedFrom(ctx, promoted, u)
	if err != nil || source == nil || source.State.Unit(restored.Name) == nil {
		return false, err
	}
	if kept, err := r.Tracer.reader.Store.History.IsAncestor(ctx, source.Desired.Revision(), r.Target); kept || err != nil {
		return false, err
	}
	withdrawn := source.State.Unit(restored.Name)
	outputs := slices.DeleteFunc(references.Read(source.Desired, withdrawn.Name, withdrawn.Spec),
		func(ref *expression.Reference) bool { return ref.Kind != expression.FromReceipt })
	fields := history.Comparer{References: outputs}
	if fields.SharesField(history.VersionOf(restored.Unit), history.VersionOf(withdrawn.Unit), history.VersionOf(u.Unit)) {
		return true, nil
	}
	return r.sharesFile(ctx, source, restored.Name, promoted, u.Name)
}

// promotedFrom follows the promotions of a Unit back to the rolled-back environment. It returns nil if they do not lead there.
func (r RolledBack) promotedFrom(ctx context.Context, s *EnvironmentState, u *observed.Unit) (_ *EnvironmentState, err error) {
	for { // each promotion leads to an earlier commit
		if s, err = r.Tracer.SourceOf(ctx, s.promotions.Unit(u.Name).Promotion); s == nil || s.Environment == r.After.Environment {
			return s, err
		}
		if u = r.CounterpartFinder.Counterpart(s.State, u.CounterpartKey()); u == nil {
			return nil, nil
		}
	}
}

// sharesFile reports whether a file differs from its restored version both in the counterpart, as it was promoted, and in the promoted
// Unit. The files of their Artifacts count too.
func (r RolledBack) sharesFile(ctx context.Context, source *EnvironmentState, counterpart string, promoted *EnvironmentState, unit string) (bool, error) {
	withdrawn, err := r.changedFiles(ctx, source, counterpart, counterpart)
	if err != nil || len(withdrawn) == 0 {
		return false, err
	}
	ours, err := r.changedFiles(ctx, promoted, unit, counterpart)
	return slices.ContainsFunc(ours, func(file string) bool { return slices.Contains(withdrawn, file) }), err
}

// changedFiles returns the files that a Unit runs in another version than its restored counterpart.
func (r RolledBack) changedFiles(ctx context.Context, s *EnvironmentState, unit, counterpart string) (changed []string, _ error) {
	restored, err := r.Tracer.FilesRunBy(ctx, r.After, counterpart)
	if err != nil {
		return nil, err
	}
	running, err := r.Tracer.FilesRunBy(ctx, s, unit)
	if err != nil {
		return nil, err
	}
	for _, f := range running {
		revision := VersionOf(f.Inputs, restored)
		if revision == "" && f.Name == unit { // each environment has its own directory, and they may share modules
			revision = r.After.State.Unit(counterpart).SourceRevision()
		}
		if revision == "" {
			continue
		}
		files, err := r.Files.Changed(ctx, f.Inputs, revision, f.Revision())
		if err != nil {
			return nil, err
		}
		changed = append(changed, files...)
	}
	return changed, nil
}
