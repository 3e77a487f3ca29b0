package promote

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A plan shows each Unit's changes relative to the version that it ran then. If another deployment overtakes the plan, it no longer
// reviews that Unit.

// checkShown refuses a reviewed plan whose publication would deploy anything that the plan did not show.
func (k planCheck) checkShown(ctx context.Context) error {
	in, err := k.promotion.newIncoming(ctx, k.view)
	if err != nil {
		return err
	}
	maps.DeleteFunc(in.units, func(name string, _ *desired.Declaration) bool { return k.promotion.applier.LeavesOut(name) })
	if err := k.checkContent(ctx, in); err != nil {
		return err
	}
	if k.view.Gated() { // the plan of the pull request is the review
		return nil
	}
	return k.checkOvertaken(ctx, in)
}

// checkOvertaken refuses a reviewed plan that would edit a Unit which has got another version since.
func (k planCheck) checkOvertaken(ctx context.Context, in *incoming) error {
	units, err := k.overtaken(ctx, in)
	if err != nil || len(units) == 0 {
		return err
	}
	candidate, err := in.buildTrial(ctx)
	if err != nil {
		return fmt.Errorf("compare the reviewed plan with the later deployments: %w; plan and promote again", err)
	}
	units = slices.DeleteFunc(units, func(name string) bool {
		next := candidate.Unit(name)
		return next == nil || in.needsCode(name) || in.isDesired(ctx, name, next.Spec)
	})
	if len(units) == 0 {
		return nil
	}
	return fmt.Errorf("the reviewed plan is outdated: since it was made, %s has got another version of %s, or other values for it; plan and promote again",
		in.view.Environment, wording.Some(units, 5))
}

// overtaken returns the released Units that no longer have the version which the reviewed plan started from, sorted. The plan names that
// version for the Units with changes. The others had that of its base.
func (k planCheck) overtaken(ctx context.Context, in *incoming) (units []string, err error) {
	base, err := k.base(ctx)
	if err != nil {
		return nil, err
	}
	start := planStart{op: in.op, plan: k.plan, envs: in.envs}
	for _, name := range slices.Sorted(maps.Keys(in.units)) {
		exists := in.view.State.Unit(name) != nil
		moved := exists
		if _, planned := k.plan.Units[name]; planned && exists {
			holds, err := start.holds(ctx, in.view, name)
			if err != nil {
				return nil, err
			}
			moved = !holds
		} else if then := observed.UnitIn(base, name); then != nil {
			moved = !in.isDesired(ctx, name, then.Spec)
		}
		if moved {
			units = append(units, name)
		}
	}
	return units, nil
}

// isDesired reports whether a released Unit has the settings and files of a spec now. Values from producers do not count.
func (in *incoming) isDesired(ctx context.Context, name string, spec *document.Node) bool {
	current := in.view.State.Unit(name)
	if current == nil {
		return false
	}
	references := in.units[name].References().FormattedAlike(current.Spec, spec)
	if !references.EqualExcept(resource.SpecValues(current.Spec), resource.SpecValues(spec), (*expression.Reference).ReadsProducer) {
		return false
	}
	has, other := current.Source(), inputs.OfSpec(in.view.Environment, current.Kind, spec)
	if has == nil || other.Source == nil {
		return has == other.Source
	}
	return has.Path == other.Source.Path && in.files.Same(ctx, other, has.Revision, other.Source.Revision)
}

// needsCode reports whether a Unit gets new unproven content. It then waits for the approval code of its actual changes in any case.
func (in *incoming) needsCode(name string) bool {
	if in.release == nil {
		return false
	}
	has, err := in.view.Origins().Of(name)
	unproven := in.release.Units[name].Unproven
	return err == nil && unproven != "" && unproven != has.Unproven
}
