package setup

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/adopt"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/workflowfile"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

var defaultLayout = scaffold.Layout{EnvironmentsPath: "deployment/environments", StackTemplatesPath: "deployment/stack-templates"}

const noteOwnWorkflow = "runs gitopsctr, so init writes no second workflow. To switch to the generated one, remove that job and run gitopsctr create workflow"

// ownWorkflows returns the team's workflows that run gitopsctr, if Init would otherwise add the generated one beside them.
func (op *Operation) ownWorkflows(r InitRequest) []string {
	action, err := parseAction(r.Action)
	if r.Workflow == "" || err != nil { // addWorkflow reports the error
		return nil
	}
	if _, err := op.Work.ReadFile(op.workflowPath(r.Workflow)); !errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return workflowfile.FilesWith(action, op.Work, r.Workflow, op.Work.Home())
}

// addWorkflow adds a new workflow to the result. If the file exists, it is listed as kept. sources are the promotion sources of the
// proposed environments.
func (op *Operation) addWorkflow(ctx context.Context, result *InitResult, r InitRequest, proposal adopt.Proposal, sources map[string][]string) error {
	action, err := parseAction(r.Action)
	if err != nil {
		return err
	}
	file := WrittenFile{Path: op.workflowPath(r.Workflow)}
	existing, err := op.Work.ReadFile(file.Path)
	file.Kept = !errors.Is(err, fs.ErrNotExist)
	isNew := func(f WrittenFile) bool { return !f.Kept }
	if file.Kept && r.Action == "" && !slices.ContainsFunc(result.Files, isNew) {
		result.Files = append(result.Files, file)
		return nil
	}
	w, err := op.newWorkflow(r.Workflow, withProposed(op.workflowEnvironments(ctx), result.withMembers(), sources))
	if err != nil {
		return err
	}
	maps.Copy(w.Sources, sources)
	// w.Stages follows only the references between documents. The stages from adoption are better, because they also reflect
	// dependencies in the Terraform code. They lack environments that were written by hand, so use them only if there are none.
	writtenByHand := func(name string) bool { return !slices.Contains(result.Environments, name) }
	if !slices.ContainsFunc(slices.Concat(w.Stages...), writtenByHand) {
		w.Stages = workflowfile.Stages(proposal.Graph, w.Sources)
	}
	w.Promoted = slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(w.Promoted, maps.Keys(sources)))))
	result.Merges = op.mergesOf(ctx, w.WithStagesOf(existing), proposal, sources)
	if file.Kept {
		adviseUpdate(result, w, file.Path, existing)
		if r.Action != "" && changesAction(w, action, existing) {
			result.Warnings = []string{"init does not change an existing workflow; run gitopsctr create workflow --force --action " + r.Action}
		}
		result.Files = append(result.Files, file)
		return nil
	}
	w.Action = action
	return op.addNewWorkflow(ctx, result, w, file)
}

// addNewWorkflow renders a workflow and adds its file to the result. The new Units have their tool and notes already, so only the
// existing ones choose the workflow's default tool.
func (op *Operation) addNewWorkflow(ctx context.Context, result *InitResult, w workflowfile.Workflow, file WrittenFile) error {
	before, err := op.newWorkflow(path.Dir(file.Path), op.workflowEnvironments(ctx))
	if err != nil {
		return err
	}
	tools, err := op.chooseTools(before, file.Path)
	if err != nil {
		return err
	}
	w.DefaultTool = tools.Common()
	if file.Data, result.Warnings, err = w.Update(nil); err != nil {
		return err
	}
	notes := scaffold.Notes(result.Notes)
	notes.Merge(tools.Notes(w.DefaultToolsIn(file.Data), true))
	result.Notes = notes.Distinct()
	result.Files = append(result.Files, file)
	return nil
}

// adviseUpdate says how to update an existing workflow, if the new files would change it. w is the workflow for all documents.
func adviseUpdate(result *InitResult, w workflowfile.Workflow, file string, existing []byte) {
	updated, _, err := w.Update(existing)
	isOutdated := err != nil || !bytes.Equal(updated, existing) // create workflow reports the error
	advice := ""
	switch {
	case slices.ContainsFunc(result.Files, WrittenFile.isNewEnvironment):
		advice = "add the new environments to this workflow with gitopsctr create workflow --force"
	case isOutdated && slices.ContainsFunc(result.Files, func(f WrittenFile) bool { return !f.Kept }):
		advice = "update this workflow for the new Units with gitopsctr create workflow --force"
	}
	if advice != "" {
		result.Notes = append(result.Notes, scaffold.Note{Places: []string{file}, Text: advice})
	}
	if err == nil {
		result.Notes = slices.Concat(result.Notes, w.ProgramNotes(updated), w.MissingParts(file, updated))
	}
}

// changesAction reports whether an Action differs from that of an existing workflow, or that cannot be read.
func changesAction(w workflowfile.Workflow, action workflowfile.Action, existing []byte) bool {
	without, _, _ := w.Update(existing) // fails as the second call does
	w.Action = action
	with, _, err := w.Update(existing)
	return err != nil || !bytes.Equal(with, without)
}

// withProposed adds the Units that Init is about to write to the existing environments. sources are those of the new ones.
func withProposed(environments []workflowfile.Environment, files []WrittenFile, sources map[string][]string) []workflowfile.Environment {
	for _, f := range files {
		u, err := resource.DecodeAuthoredUnit(f.Path, f.Data)
		if err != nil {
			continue // the file is not a Unit, or it exists already and so has no Data
		}
		name := path.Base(path.Dir(path.Dir(f.Path))) // the path ends in ENVIRONMENT/units/FILE
		i := slices.IndexFunc(environments, func(env workflowfile.Environment) bool { return env.Name == name })
		if i < 0 {
			i = len(environments)
			environments = append(environments, workflowfile.Environment{Name: name, Sources: sources[name], Units: map[string]workflowfile.Unit{}})
		}
		environments[i].Units[u.Name] = workflowfile.Unit{AuthoredUnit: u, Producers: desired.ExternalProducers(u)}
	}
	return environments
}

var (
	remoteHost = regexp.MustCompile(`^(?:\w+://)?(?:[^/@]+@)?([\w-]+\.[\w.-]+)[:/]`)
	// githubHost also matches SSH aliases such as github.com-work.
	githubHost = regexp.MustCompile(`(?i)(^|\.)(github|ghe)\.com([-_][\w-]+)?$`)
)

// isSelfHosted reports whether a remote URL is on a server that GitHub does not run. It returns false if the URL shows no
// host, as with a local path or an SSH alias without a dot.
func isSelfHosted(remote string) bool {
	host := remoteHost.FindStringSubmatch(remote)
	return host != nil && !githubHost.MatchString(host[1])
}

// trunk returns the default branch. A repository that was not cloned may not have recorded it. The current branch is then the
// last guess, because a workflow is usually added on a topic branch.
func (op *Operation) trunk() string {
	clone := op.Store.Clone
	if recorded := clone.KnownDefaultBranch("origin"); recorded != "" {
		return recorded
	}
	usual := []string{"main", "master"}
	if slices.Contains(usual, clone.CurrentBranch()) {
		return clone.CurrentBranch()
	}
	branches, _ := clone.KnownNames("origin")
	for _, name := range usual {
		if slices.Contains(branches, name) {
			return name
		}
	}
	return cmp.Or(clone.CurrentBranch(), "main")
}

// WorkflowsOf returns the workflow directory of the repository's forge, or "" if the forge is unknown.
func (op *Operation) WorkflowsOf() string {
	for _, dir := range workflowfile.ForgeDirs() {
		if info, err := fs.Stat(op.Work, dir); err == nil && info.IsDir() {
			return dir + "/workflows"
		}
	}
	remote := op.Store.Remote.URL()
	switch {
	case strings.Contains(remote, "github"):
		return ".github/workflows"
	case strings.Contains(remote, "codeberg.org"), strings.Contains(remote, "forgejo"):
		return ".forgejo/workflows"
	case strings.Contains(remote, "gitea"):
		return ".gitea/workflows"
	}
	return ""
}

// hasPullRequests reports whether the repository is on a forge whose pull requests can hold reviewed plans.
func (op *Operation) hasPullRequests() bool { return op.WorkflowsOf() != "" }

// ExplainMissingWorkflow says why WorkflowsOf finds no directory, and what to do.
func (op *Operation) ExplainMissingWorkflow() string {
	_, err := fs.Stat(op.Work, ".gitlab-ci.yml")
	if err == nil || op.Store.Remote.OnGitLab() {
		return "no pipeline is generated for GitLab; copy the one in docs/guides/other-ci.md"
	}
	return "the forge is unknown; create the directory .github, .gitea or .forgejo and run the command again, " +
		"or see docs/guides/other-ci.md for other CI systems"
}
