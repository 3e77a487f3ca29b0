package cli

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

func newInit(o *globalOptions) *cobra.Command {
	var r engine.InitRequest
	var noWorkflow bool
	c := &cobra.Command{
		Use:   "init",
		Short: "Write the documents of a repository that has Terraform already",
		Long: `Init looks for the root modules of a repository: directories of Terraform or OpenTofu files with a backend, or with a provider, that no other one
calls as a module. It writes gitopsctr.yaml, an Environment for each that directories are named after (dev, staging, prod and so on), a
Unit for each root, and a workflow where the forge is known. Nothing is written over, nothing is run, and nothing is committed.

Roots keep their state: the first plan of one whose state is up to date shows no changes. Where a root reads the state of another with
terraform_remote_state, the Unit suggests the reference that takes its place.

Units of Terragrunt become Units with their inputs, references and backends, as "terragrunt render --all --json --with-metadata --write" tells them. Where
atlantis.yaml names workspaces of a root, each becomes a Unit.`,
		Example: `  gitopsctr init --dry-run
  gitopsctr init
  gitopsctr validate`,
		Args: noArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			o.offline = true // it reads no ref
			return o.withEngine(c, func(_ context.Context, e *engine.Engine) error {
				if r.Project == "" {
					r.Project = projectName(e.Root())
				}
				if !noWorkflow {
					r.Workflow = e.WorkflowsOf()
				}
				files, notes, err := e.Init(r)
				if err != nil {
					o.printNotes(notes)
					return err
				}
				return o.printInit(files, notes, r.Dry)
			})
		},
	}
	f := c.Flags()
	f.StringVar(&r.Project, "name", "", "name of the project (default: that of the directory)")
	f.StringVarP(&r.Environment, "environment", "e", "production", "environment of roots whose directories name none")
	f.BoolVar(&noWorkflow, "no-workflow", false, "write no workflow")
	f.BoolVar(&r.Dry, "dry-run", false, "print what would be written, and write nothing")
	return c
}

// projectName makes a name of the repository's directory.
func projectName(root string) string {
	name := strings.Trim(regexp.MustCompile(`[^a-z0-9]+`).ReplaceAllString(strings.ToLower(filepath.Base(root)), "-"), "-")
	if name == "" {
		return "project"
	}
	return name
}

// printInit prints the paths that were written, or with a dry run their content, and says what is left to do.
func (o *globalOptions) printInit(files []engine.WrittenFile, notes []string, dry bool) error {
	for _, f := range files {
		var err error
		switch {
		case f.Kept:
			_, err = fmt.Fprintf(o.io.Err, "    KEEP     %s is there already\n", f.Path)
		case dry:
			_, err = fmt.Fprintf(o.io.Out, "-- %s --\n%s", f.Path, f.Data)
		default:
			_, err = fmt.Fprintln(o.io.Out, f.Path)
		}
		if err != nil {
			return err
		}
	}
	o.printNotes(notes)
	next := "gitopsctr validate; then commit, push, and see what it would do: gitopsctr plan"
	if dry {
		next = "gitopsctr init writes these files"
	}
	_, err := fmt.Fprintf(o.io.Err, "    DONE     %s\n    NEXT     %s\n", engine.Summary(files), next)
	return err
}

func (o *globalOptions) printNotes(notes []string) {
	for _, note := range notes {
		_, _ = fmt.Fprintf(o.io.Err, "    LOOK AT  %s\n", strings.Join(report.PlainLines(note), " "))
	}
}
