package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/setup"
)

func newCreateWorkflow(o *globalOptions) *cobra.Command {
	var r setup.WorkflowRequest
	c := &cobra.Command{
		Use:   "workflow",
		Short: "Write the CI workflow for the Project's documents",
		Long: `Create workflow writes the workflow that plans pull requests and deploys all
environments in order. The Units decide which variant of the Action it uses,
which toolchains it installs, and each job's secrets and permissions. It also
lists the GitHub environments, secrets and cloud trust to set up.

Run it again after adding environments or Units. It changes an existing file
only with --force, and keeps the steps, jobs and settings that you added, the
repository and ref of the Action, and the choice of Terraform or OpenTofu.`,
		Example: `  gitopsctr create workflow
  gitopsctr create workflow --dry-run`,
		Args: noArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			o.offline = true // it reads no ref
			return o.withEngine(c, func(ctx context.Context, e *engine.Engine) error {
				file, err := e.Setup.CreateWorkflow(ctx, r)
				if err != nil {
					return err
				}
				o.printNotes(file.Notes)
				o.printWarnings(file.Warnings)
				for _, line := range file.Setup {
					o.printProse("SET UP", line)
				}
				return o.printCreated(file.Path, file.Data, r.Dry)
			})
		},
	}
	createFlags(c, &r.CreateRequest, "force")
	c.Flags().StringVar(&r.Action, "action", "", "`OWNER/REPO@REF` of the Action (default: that of the existing file, or this binary's release)")
	return c
}
