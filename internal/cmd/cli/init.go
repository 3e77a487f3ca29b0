package cli

import (
	"context"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/setup"
)

func newInit(o *globalOptions) *cobra.Command {
	var r setup.InitRequest
	var noWorkflow bool
	c := &cobra.Command{
		Use:   "init",
		Short: "Adopt an existing repository",
		Long: `Init writes the documents for a repository that has Terraform, OpenTofu or
Terragrunt code: gitopsctr.yaml, the Environments, one Unit for each state, and
a workflow if it knows your forge. It runs no tool and commits nothing.

Environments
Init finds them in the names of directories, var files, backend files and
workspaces, in atlantis.yaml, and in the variable with which Terragrunt selects
a state. If it finds none, it creates those that --promote-from names. Failing
that, a first init with --kube-context takes them from the names of overlays and
values files, unless these would deploy the same objects. In a Project that has
Environments already, --environments chooses the ones to add.

Units
A root that reads another root's state with terraform_remote_state runs after
that root. A Terragrunt unit keeps running through Terragrunt.

To get Units for Dockerfiles, Helm charts, Kustomize overlays and manifests too,
pass --registry, --kube-context and --namespace. Without these flags, init
prints that command, and --verbose prints a create unit command for each Unit.
An image with its chart or manifests becomes one StackTemplate if several
environments have it, and each Environment lists it in spec.stacks. A project
whose applications are direct Units gets direct Units.

Resources that already exist
If the repository has CI or Atlantis configuration, init assumes that its roots
are deployed, and gives their Units existing: true. It does the same for charts
and manifests if a job, Argo CD or Flux seems to deploy them. The first
deployment of such a Unit is blocked if it would make a change that nobody has
reviewed or approved. Directories and environments that you add later are not
marked.

When init needs an answer
If init cannot work out a root's state or var files, it skips the root and
prints a LOOK AT line that names a flag. --verbose lists every such root. Run
init again with that flag. The new run replaces the documents of the last one,
as long as you have not edited or committed them. In other documents, it only
adds names to spec.stacks, and parameters for the first of them.

You can repeat these flags. To limit a value to some roots, prefix it with ROOT:
or ROOT@ENVIRONMENT:, where ROOT is a directory or a pattern. The narrower
answer wins. A value may contain {environment}, {path} for the root's path,
{dir} for the last element of that path, and {1}, {2}, ... for its elements.
File names are relative to the root.`,
		Example: `  gitopsctr init --dry-run
  gitopsctr init
  gitopsctr init --registry ghcr.io/acme --kube-context main --namespace 'shop-{environment}'
  gitopsctr validate`,
		Args: noArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			o.offline = true // it reads no ref
			return o.withEngine(c, func(ctx context.Context, e *engine.Engine) error {
				if r.Project == "" {
					r.Project = projectName(e.Checkout.Root())
				}
				if c.Flags().Changed("environment") {
					r.Answers.Environment = r.Environment
				}
				if !noWorkflow {
					r.Workflow = e.Setup.WorkflowsOf()
				}
				result, err := e.Setup.Init(ctx, r)
				if err != nil {
					o.printNotes(result.Notes)
					return err
				}
				if !noWorkflow && r.Workflow == "" {
					o.printProse("SKIP", "workflow: "+e.Setup.ExplainMissingWorkflow())
				}
				return o.printInit(c, result, r.Dry)
			})
		},
	}
	f := c.Flags()
	f.StringVar(&r.Project, "name", "", "name of the project (default: the directory name)")
	f.StringVarP(&r.Environment, "environment", "e", "production", "environment of roots for which nothing else names one")
	f.StringArrayVar(&r.Answers.Environments, "environments", nil, "comma-separated environment `names`")
	f.StringArrayVar(&r.Answers.Workspaces, "workspace", nil, "`name` of the workspace, such as '{environment}' or default")
	f.StringArrayVar(&r.Answers.VarFiles, "var-file", nil, "var `file` to add to the detected ones; ROOT: drops those")
	f.StringArrayVar(&r.Answers.BackendConfig, "backend-config", nil, "backend file or `KEY=VALUE` setting")
	f.StringArrayVar(&r.Answers.Variables, "var", nil, "`NAME=VALUE` for the roots that declare the variable")
	f.StringArrayVar(&r.Answers.RemoteStates, "remote-state", nil, "`ROOT:PRODUCER` directories, if ROOT reads the state of PRODUCER")
	f.StringArrayVar(&r.Answers.Exclude, "exclude", nil, "`directory` or pattern to leave out")
	f.StringArrayVar(&r.Promotions, "promote-from", nil, "`TARGET=SOURCE` environments, if TARGET deploys only what SOURCE has run")
	applicationFlags(c, &r.Applications)
	f.BoolVar(&noWorkflow, "no-workflow", false, "write no workflow, as for a trial beside your old one")
	f.StringVar(&r.Action, "action", "", "`OWNER/REPO@REF` of the Action in the workflow (default: this binary's release)")
	f.BoolVar(&r.Dry, "dry-run", false, "print what would be written, and write nothing")
	return c
}

// projectName derives a name from the repository's directory.
func projectName(root string) string {
	name := strings.Trim(regexp.MustCompile(`[^a-z0-9]+`).ReplaceAllString(strings.ToLower(filepath.Base(root)), "-"), "-")
	if name == "" {
		return "project"
	}
	return name
}
