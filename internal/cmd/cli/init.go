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
		Long: `Init finds the Terraform and OpenTofu root modules and the Terragrunt units in
the repository. It writes gitopsctr.yaml, the Environments, one Unit per state,
and a workflow if the forge is known. It runs nothing and commits nothing.
Until you edit or commit its documents, running it again with the flags that it
advises replaces them. It overwrites nothing else.

With --registry, --kube-context and --namespace, it also writes and connects the
Units of Dockerfiles, Helm charts, Kustomize overlays and plain manifests, in
every environment. Without them, it prints the command that does, and --verbose
lists the create unit command of each.

Environments come from directories, var files, backend files, workspaces,
atlantis.yaml and the variable with which Terragrunt selects a state. A root
that reads another root's state with terraform_remote_state depends on it.
If the Project has Environments, --environments limits those that are added.
If nothing names other environments, those of --promote-from are created.
If nothing names any, a first init with --kube-context takes them from the names
of overlays and values files, unless they would deploy the same objects.

A Terragrunt unit keeps running through Terragrunt. If it has a
terragrunt.rendered.json, it is converted to plain Terraform instead.

If the repository does not determine a root's state or var files, init skips
the root and prints a LOOK AT line. Answer with a flag and run init again.
--verbose lists every affected root.

In a repository with CI or Atlantis configuration, the Units of roots get
existing: true. So do those of charts and manifests if a job, Argo CD or Flux
seems to deploy to Kubernetes. Their first deployment is blocked if its plan
changes anything that was neither reviewed nor approved. Directories and
environments that you add later are not marked.

The answer flags can be repeated. Prefix a value with ROOT: or
ROOT@ENVIRONMENT: to limit it; ROOT is a directory or a pattern. The narrower
answer wins. Values may contain {environment}, {path} (the root's path), {dir}
(its last element) and {1}, {2}, ... (its elements). Files are relative to the
root.`,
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
	f.StringArrayVar(&r.Answers.VarFiles, "var-file", nil, "var `file` to use instead of the detected ones; ROOT: for none")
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
