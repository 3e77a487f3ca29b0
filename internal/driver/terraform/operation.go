package terraform

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/schemacache"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/terragrunt/tgrun"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// An operation is a driver call, named by the command that a user would give Terragrunt for it.
type operation struct {
	command []string
	purpose purpose
}

// A purpose decides how an operation treats Terragrunt's exclude block, and substitutes, such as mock outputs, for the outputs of
// dependencies.
type purpose int

const (
	// inspecting reads outputs or runs the user's own command.
	inspecting purpose = iota
	// destroying is a teardown or its preview.
	destroying
	// previewing accepts substitutes, and warns if they make the plan inexact.
	previewing
	// deploying refuses substitutes, because deployments and drift checks need real outputs.
	deploying
)

// ignoresDependencies reports whether the operation must work in any state of the dependencies, and so accepts all substitutes.
func (p purpose) ignoresDependencies() bool { return p == inspecting || p == destroying }

// deploysOrPreviews reports whether the operation deploys the Unit's configuration, or compares it with the live resources.
func (p purpose) deploysOrPreviews() bool { return p == previewing || p == deploying }

// operate runs work in a session whose working directory is initialized.
func operate[R any](ctx context.Context, d *Driver, u driver.Unit, op operation, work func(*session, context.Context) (R, error)) (R, error) {
	var result R
	spec, err := parseSpec(u.Spec)
	if err != nil {
		return result, err
	}
	decrypted, err := decryptFiles(ctx, u, spec, false)
	if err != nil {
		return result, err
	}
	defer decrypted.remove()
	c := &cli{options: &d.options, unit: u, spec: spec, env: spec.Terraform.withWorkspace(tools.Environment(u.Env.Apply(d.options.Env)))}
	s := &session{driver: d, unit: u, spec: spec, cli: c}
	s.planDeployment = func(ctx context.Context) (*plans.Plan, error) { return s.planner.plan(ctx, planMode{}) }
	if err := s.prepare(ctx); err != nil {
		if spec.Terraform.Terragrunt != nil {
			err = s.judgeTerragruntError(op, err, tgrun.StandIns{})
		}
		return result, driver.Uninitialized(err)
	}
	if spec.Terraform.Terragrunt == nil { // Terragrunt's configuration may still choose the tool
		if err := s.checkTakeover(op, ""); err != nil {
			return result, driver.Uninitialized(err)
		}
	}
	if op.purpose != inspecting && spec.Terraform.Terragrunt == nil { // Terragrunt may give plan another environment than init
		c.preloader = schemacache.NewPreloader(ctx)
		defer c.preloader.Close()
	}
	run := func() (err error) {
		if err := s.begin(ctx); err != nil {
			return err
		}
		defer func() { s.planner.held.release() }()
		result, err = work(s, ctx)
		return err
	}
	switch {
	case s.spec.Terraform.Terragrunt != nil: // get_repo_root() of newer versions ignores core.worktree
		err = driver.WithGit(ctx, u.Source, driver.GitInRoot, func() error { return s.throughTerragrunt(ctx, op, run) })
	case u.Checkout.Version == records.FirstCheckout:
		err = s.directly(ctx, run)
	default:
		err = driver.WithGit(ctx, u.Source, driver.GitInParent, func() error { return s.directly(ctx, run) })
	}
	return result, explainDownload(s.markRejection(err))
}
