package cli

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli/demo"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

func newDemo(o *globalOptions) *cobra.Command {
	var dir string
	var installTofu bool
	c := &cobra.Command{
		Use:   "demo",
		Short: "Deploy an example repository offline",
		Long: `Demo creates an example repository and a bare remote in a new directory, and
deploys its two Units with the terraform or tofu on PATH. If there is neither,
the Units are shell commands. --verbose also prints the tools' output.

The demo ignores your Git and Terraform settings. It needs no network and
changes nothing outside its directory, unless --install-tofu downloads OpenTofu
into your cache.`,
		Example: `  gitopsctr demo
  gitopsctr demo --dir ./try`,
		RunE: func(c *cobra.Command, _ []string) error { return o.demo(c, dir, installTofu) },
	}
	c.Flags().StringVar(&dir, "dir", "", "empty or new directory for the example (default: a new temporary one)")
	c.Flags().BoolVar(&installTofu, "install-tofu", false, "download and verify OpenTofu if there is neither terraform nor tofu")
	return c
}

func (o *globalOptions) demo(c *cobra.Command, dir string, installTofu bool) error {
	o.started = true
	example, err := demo.Choose(o.io.Environ, installTofu)
	if err != nil {
		return err
	}
	workspace, err := demo.Create(c.Context(), dir, example, o.io.Environ)
	if err != nil {
		return err
	}
	if example.Notice != "" && !o.quiet {
		_, _ = fmt.Fprintln(o.io.Err, example.Notice)
	}

	isolated := *o.io
	isolated.Environ = workspace.Environ
	o.io = &isolated
	o.settings.Directory = workspace.Repository
	o.settings.Terraform = "" // the example was chosen by PATH, not by GITOPSCTR_TERRAFORM
	o.brief = true
	request := converge.Request{ApplyRequest: apply.Request{Target: environment.Target{Environment: "dev"},
		Authored: true, SourceRevision: "HEAD"}}
	err = o.run(c, nil, func(ctx context.Context, e *engine.Engine) (operation.Outcome, error) {
		return e.Converge(ctx, request)
	})
	if err != nil || o.structured() {
		return err
	}
	return o.printDemoResult(c.Context(), workspace)
}

// printDemoResult prints the commands to try next, and the status of the deployed environment.
func (o *globalOptions) printDemoResult(ctx context.Context, workspace *demo.Workspace) error {
	program, err := workspace.KeepProgram()
	if err != nil {
		return fmt.Errorf("keep gitopsctr for the next steps: %w; install it with go install", err)
	}
	if _, err := fmt.Fprintf(o.io.Out, "\n%s\n$ gitopsctr status -e dev\n", workspace.NextSteps(program)); err != nil {
		return err
	}
	status := []string{"status", "--environment", "dev", "--repository", workspace.Repository}
	if code := Run(ctx, o.io, status, o.open, nil); code != ExitOK {
		return &exitError{code: code}
	}
	return nil
}
