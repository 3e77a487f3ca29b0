package setup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/adopt"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/workflowfile"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A WorkflowFile is a generated workflow.
type WorkflowFile struct {
	WrittenFile
	Warnings []string
	// Notes are about the tool of the Terraform Units that name none, roots that the container may not serve, the parts that only
	// a new file gets, and a file that Git ignores.
	Notes []scaffold.Note
	// Setup lists the settings that the user has to make on the forge.
	Setup []string
}

// A WorkflowRequest asks to write or update the workflow. It uses only Replace and Dry of the CreateRequest.
type WorkflowRequest struct {
	CreateRequest
	// Action is "OWNER/REPO@REF". If it is empty, the Action of the existing file or of this binary's release is
	// used.
	Action string
}

// CreateWorkflow writes the workflow that follows from the Project's documents.
func (op *Operation) CreateWorkflow(ctx context.Context, r WorkflowRequest) (file WorkflowFile, err error) {
	action, err := parseAction(r.Action)
	if err != nil {
		return file, err
	}
	dir := op.WorkflowsOf()
	if dir == "" {
		return file, &operation.UsageError{Message: op.ExplainMissingWorkflow()}
	}
	// Refuse invalid documents, because the workflow would lack the steps that an invalid Unit needs.
	var invalid document.Errors
	for _, p := range op.Validator.Validate(ctx, validation.Request{}).Problems {
		if p.Severity == report.Error {
			invalid = append(invalid, p.Position.ErrorAt(p.Message, p.Fix))
		}
	}
	if invalid != nil {
		return file, invalid
	}
	w, err := op.newWorkflow(dir, op.workflowEnvironments(ctx))
	if err != nil {
		return file, err
	}
	if len(w.Stages) == 0 {
		return file, &operation.UsageError{Message: "the Project has no environment; create one with gitopsctr create environment"}
	}
	w.Action = action
	file.Path = op.workflowPath(dir)
	existing, err := op.Work.ReadFile(file.Path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return file, err
	}
	tools, err := op.chooseTools(w, file.Path)
	if err != nil {
		return file, err
	}
	w.DefaultTool = tools.Common()
	file.Data, file.Warnings, err = w.Update(existing)
	if errors.As(err, new(*workflowfile.ToolChangeError)) {
		return file, err
	}
	if errors.As(err, new(*workflowfile.AmbiguousEditError)) || errors.As(err, new(*workflowfile.NewerLayoutError)) { // a new file is no remedy
		return file, fmt.Errorf("cannot update %s: %w", file.Path, err)
	}
	if err != nil {
		return file, fmt.Errorf("cannot update %s: %w; correct it, or remove it to start again", file.Path, err)
	}
	fileNotes := append(w.ProgramNotes(file.Data), w.MissingParts(file.Path, file.Data)...)
	w = w.WithStagesOf(file.Data).WithVariantOf(file.Data).WithAgeKeyOf(file.Data)
	file.Notes = slices.Concat(tools.Notes(w.DefaultToolsIn(file.Data), existing == nil), fileNotes, op.ignoredNotes(ctx, file.WrittenFile))
	if existing == nil {
		file.Notes = append(file.Notes, op.oldJobNotes()...)
	}
	file.Warnings = append(file.Warnings, w.Warnings()...)
	if existing != nil {
		file.Warnings = append(file.Warnings, workflowfile.BranchWarnings(file.Data, op.branchTest(ctx))...)
	}
	file.Setup = w.Setup()
	switch {
	case r.Dry, bytes.Equal(existing, file.Data):
		return file, nil
	case existing != nil && !r.Replace:
		return file, fmt.Errorf("%s differs from the workflow for the current documents; compare them with gitopsctr create workflow --dry-run | "+
			"diff %[1]s -; update it with --force, which keeps your steps and jobs", file.Path)
	}
	return file, op.writeDocument(file.Path, file.Data, r.Replace)
}

// branchListTimeout limits the wait for the remote, without which a workflow can still be written.
const branchListTimeout = 5 * time.Second

// branchTest returns a function that reports whether a branch exists. A clone may lack a branch, or keep one that was renamed, so the
// remote decides for all but the default branch. If the remote is unreachable, the clone does.
func (op *Operation) branchTest(ctx context.Context) func(branch string) bool {
	known, _ := op.Store.Clone.KnownNames("origin")
	remoteHeads := sync.OnceValues(func() (map[string]string, error) {
		ctx, cancel := context.WithTimeout(ctx, branchListTimeout)
		defer cancel()
		return op.Store.Remote.Heads(ctx, "")
	})
	return func(branch string) bool {
		inClone := len(known) == 0 || slices.Contains(known, branch) // a repository without commits has no branch yet
		if inClone && branch == op.trunk() {
			return true
		}
		heads, err := remoteHeads()
		if err != nil {
			return inClone
		}
		return heads[branch] != ""
	}
}

// oldJobNotes names the jobs that would deploy beside a new workflow.
func (op *Operation) oldJobNotes() []scaffold.Note {
	jobs, err := adopt.DeployingJobs(ownership.Worktree{FS: op.Work, Dir: op.Root})
	if err != nil || len(jobs) == 0 { // the workflow does not depend on an unreadable directory
		return nil
	}
	return []scaffold.Note{{Places: jobs, Text: adopt.NoteJobAtSwitch}}
}

// chooseTools chooses the tools of those Units of a workflow that name none. file is the workflow's path.
func (op *Operation) chooseTools(w workflowfile.Workflow, file string) (adopt.ToolChoice, error) {
	return adopt.ChooseTools(ownership.Worktree{FS: op.Work, Dir: op.Root}, w.DefaultToolDirs(), file)
}

func parseAction(text string) (workflowfile.Action, error) {
	action, err := workflowfile.ParseAction(text)
	if err != nil {
		return action, &operation.UsageError{Message: "--action " + err.Error()}
	}
	return action, nil
}

// workflowPath returns the path of the Project's workflow in a forge's workflow directory.
func (op *Operation) workflowPath(dir string) string {
	return workflowfile.Path(op.Work, dir, op.Work.Home())
}

// workflowEnvironments reads the environments of the worktree.
func (op *Operation) workflowEnvironments(ctx context.Context) (all []workflowfile.Environment) {
	for _, in := range op.Validator.Inventories(ctx) {
		env := workflowfile.Environment{Name: in.Environment.Name, PlanCheck: in.Environment.Policy.PlanCheck,
			Sources: in.Environment.AllowedSources, Units: map[string]workflowfile.Unit{}}
		for name, u := range in.Units {
			env.Units[name] = workflowfile.Unit{AuthoredUnit: u, Producers: in.Producers(name)}
		}
		all = append(all, env)
	}
	return all
}

// newWorkflow returns the workflow for a forge's workflow directory. It needs the driver of each Unit, which knows the Unit's tools.
func (op *Operation) newWorkflow(dir string, environments []workflowfile.Environment) (workflowfile.Workflow, error) {
	for _, env := range environments {
		for _, name := range slices.Sorted(maps.Keys(env.Units)) {
			if err := op.Drivers.CheckBuiltIn(env.Units[name].Kind); err != nil {
				return workflowfile.Workflow{}, fmt.Errorf("Unit %s of %s: %w", name, env.Name, err)
			}
		}
	}
	w := workflowfile.New(ownership.Worktree{FS: op.Work, Dir: op.Root}, op.Drivers, environments)
	w.Branch = op.trunk()
	w.Gitea = path.Dir(dir) != ".github"
	w.SelfHosted = w.Gitea || isSelfHosted(op.Store.Remote.URL())
	// Without a Project, use the settings of the one that init is about to write.
	w.Layout = defaultLayout
	w.Leases = true
	if p, err := environment.LoadProject(op.Work); err == nil {
		w.EnvironmentsPath = p.EnvironmentsPath
		w.StackTemplatesPath = p.StackTemplatesPath
		w.Leases = p.LeaseTemplate != ""
	}
	if home := op.Work.Home(); home != "." {
		w.Directory = home
		if len(environment.NeighbourRefs(op.Work)) > 0 {
			w.Prefix = workflowfile.DirName(home) + "-"
		}
	}
	return w, nil
}
