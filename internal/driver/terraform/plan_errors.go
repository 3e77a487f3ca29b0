package terraform

import (
	"context"
	"os"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/planerrors"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// unitGaps returns the gaps of a plan that do not depend on the Unit's files.
func unitGaps(u driver.Unit) planerrors.Gaps {
	var producers []planerrors.Producer
	for _, planned := range plannedStates(u) {
		producers = append(producers, planned.Producer)
	}
	return planerrors.GapsOf(u, producers)
}

// gaps returns the gaps of the session's plan, apart from lookups. With Terragrunt, it needs the resolved dependencies.
func (s *session) gaps() planerrors.Gaps {
	isEmpty := func(v config.Variable) bool {
		value, set := driver.Lookup(s.cli.options.Env, "TF_VAR_"+v.Name)
		return set && value == ""
	}
	return unitGaps(s.unit).WithModule(planerrors.Module{Generated: s.spec.Prepare != nil || s.spec.Terraform.Terragrunt != nil,
		Resolution: s.resolution, HasEmptyVariable: slices.ContainsFunc(s.cli.module.Variables, isEmpty)})
}

// looksUp reports whether the initialized Unit may read a resource of a producer in another way than through its outputs.
func (s *session) looksUp() bool {
	mayLookUp := func(m *config.Module) bool { return m.LooksUp || !m.Complete }
	if s.spec.Prepare != nil || s.hookPrepares || mayLookUp(s.cli.module) {
		return true
	}
	return slices.ContainsFunc(s.cli.installedModules(), func(dir string) bool {
		return mayLookUp(config.ReadModule(os.DirFS(platform.Absolute(s.cli.dir, dir)), ".", s.cli.tool.Product == tools.OpenTofu))
	})
}

// judge returns the Judge for the errors of the planner's attempts.
func (pl *planner) judge(gaps planerrors.Gaps) planerrors.Judge {
	return planerrors.Judge{Gaps: gaps, Dir: pl.cli.dir, Tofu: pl.cli.tool.Product == tools.OpenTofu,
		Terragrunt: pl.settings.Terragrunt != nil, LeavesToJob: pl.cli.leavesToJob, Validate: pl.validate, CertainLosses: pl.certainLosses}
}

// validate runs the command validate, and returns the errors that it finds. It returns none if the command cannot run, so that the error
// of the plan is reported.
func (pl *planner) validate(ctx context.Context) []plans.Diagnostic {
	done, err := pl.unit.Loading(ctx)
	if err != nil {
		return nil
	}
	defer done()
	var output tailBuffer
	args := append([]string{"-no-color"}, pl.cli.variableFlags("validate")...)
	if _, err := pl.cli.run(ctx, step{name: "validate", args: args, quiet: true, progress: &output, ok: []int{1}}); err != nil {
		return nil
	}
	return plans.ErrorsIn(output.String())
}

// certainLosses returns the addresses that the last plan is certain to destroy. The tool saves a plan that prevent_destroy has refused,
// despite its error.
func (pl *planner) certainLosses(ctx context.Context, lostIDs []string) []string {
	if _, err := os.Stat(pl.planFile); err != nil {
		return nil
	}
	show := pl.showStep()
	show.planFile = pl.planFile
	p, err := pl.readPlan(ctx, show)
	if err != nil {
		return nil // the error of the plan is reported
	}
	lost, _ := p.CertainLosses(lostIDs)
	return lost
}

// excuseDefaults makes the error of a plan no longer final if it may come from the default of a variable that only the deploying job sets.
// That is so if the Unit is unchanged, and its evaluation errors and refused losses remain with the stored states and the last values.
// Terragrunt's inputs always have the planned outputs, so they cannot be compared in this way.
func (pl *planner) excuseDefaults(ctx context.Context, err error, in config.PlannedInputs) error {
	suspects := planerrors.AboutValues(pl.diagnostics)
	isComparable := planerrors.IsFinal(err) && len(suspects) > 0 && pl.settings.Terragrunt == nil
	if !isComparable || !pl.cli.leavesDefaultToJob(ctx) {
		return err
	}
	if len(in.Variables)+len(in.States) > 0 {
		stored, rewriteErr := pl.rewrite(config.PlannedInputs{Variables: in.Variables})
		if rewriteErr != nil {
			return err
		}
		if _, storedErr := pl.previewRewritten(ctx, stored); storedErr == nil {
			return err
		}
	}
	isNew := func(suspect plans.Diagnostic) bool { return !planerrors.Contains(pl.diagnostics, suspect) }
	if slices.ContainsFunc(suspects, isNew) {
		return err
	}
	return planerrors.Excused(err)
}

// refusesAnyway reports whether checkPlan, which has refused a plan, will refuse that of the deployment too.
func (s *session) refusesAnyway(p *plans.Plan, exact bool) bool {
	gaps, upstream := s.gaps(), s.unit.Upstream
	if gaps.HasRealCode() && s.observer.refusesDeclarations(p) {
		return true
	}
	hasExactUpstream := upstream.ShowUnknown && !upstream.Inexact
	return exact && hasExactUpstream && gaps.HasRealSettings()
}

// judgeTerragruntError makes an error of Terragrunt itself final if it ends a plan, and no unknown value can have caused it.
func (s *session) judgeTerragruntError(op operation, err error, standIns tgrun.StandIns) error {
	if op.purpose != previewing || unitGaps(s.unit).ExcuseTerragrunt(err, standIns) {
		return err
	}
	return planerrors.Final(err)
}
