package engine

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/adopt"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// An InitRequest asks for the first documents of a repository that has Terraform already.
type InitRequest struct {
	// Project is the name of the project, Environment that of roots whose directories name none.
	Project, Environment string
	// Workflow is where the forge keeps workflows: ".github/workflows", ".gitea/workflows"; "" writes none.
	Workflow string
	// Dry writes nothing.
	Dry bool
}

// A WrittenFile is a file that an initialization writes, or would write.
type WrittenFile struct {
	Path string
	Data []byte
	// Kept tells that there is one already: it is left as it is, and Data is nil.
	Kept bool
}

// Init writes a Project, an Environment and a Unit for each root module that the worktree has, and a workflow. Nothing is written over.
// notes are what a person has to look at.
func (e *Engine) Init(r InitRequest) (files []WrittenFile, notes []string, err error) {
	proposal, err := adopt.Look(ownership.Worktree{FS: e.work, Dir: e.root}, r.Project, r.Environment)
	if err != nil {
		return nil, nil, err
	}
	if len(proposal.Units) == 0 && len(proposal.Notes) > 0 {
		return nil, proposal.Notes, &UsageError{Message: "there is nothing here yet that could be a Unit"}
	}
	if len(proposal.Units) == 0 {
		return nil, proposal.Notes, &UsageError{Message: "there is no Terraform here that could be run: no directory has a backend, or configures a provider; " +
			"see gitopsctr create for single documents, or gitopsctr demo for an example"}
	}
	documents := []scaffold.Document{scaffold.Project{Name: r.Project}}
	layout := scaffold.Layout{EnvironmentsPath: "deployment/environments", StackTemplatesPath: "deployment/stack-templates"}
	if p, err := environment.LoadProject(e.work); err == nil {
		layout = scaffold.Layout{EnvironmentsPath: p.EnvironmentsPath, StackTemplatesPath: p.StackTemplatesPath}
	}
	for _, name := range proposal.Environments {
		documents = append(documents, scaffold.Environment{Name: name, ChangeGate: string(resource.NoGate)})
	}
	for _, u := range proposal.Units {
		documents = append(documents, u)
	}
	for _, d := range documents {
		file, err := e.propose(d, layout)
		if err != nil {
			return nil, nil, err
		}
		files = append(files, file)
	}
	if r.Workflow != "" {
		file := WrittenFile{Path: path.Join(r.Workflow, "gitopsctr.yml"), Data: []byte(adopt.Workflow(e.trunk(), proposal.Environments))}
		if _, err := fs.Stat(e.work, file.Path); err == nil {
			file.Data, file.Kept = nil, true
		}
		files = append(files, file)
	}
	if r.Dry {
		return files, proposal.Notes, nil
	}
	for _, f := range files {
		if !f.Kept {
			if err := e.writeDocument(f.Path, f.Data, false); err != nil {
				return nil, nil, err
			}
		}
	}
	return files, proposal.Notes, nil
}

// propose is the file of a new document, or the one that is there.
func (e *Engine) propose(d scaffold.Document, layout scaffold.Layout) (WrittenFile, error) {
	stem := d.Stem(layout)
	existing, err := authored.Find(e.work, stem)
	if err != nil || existing != "" {
		return WrittenFile{Path: existing, Kept: true}, err
	}
	file := stem + ".yaml"
	data, err := scaffold.Text(d, file)
	return WrittenFile{Path: file, Data: data}, err
}

// trunk is the branch that people merge into.
func (e *Engine) trunk() string {
	for _, name := range []string{e.store.KnownDefaultBranch("origin"), e.store.CurrentBranch()} {
		if name != "" {
			return name
		}
	}
	return "main"
}

// WorkflowsOf is where the forge at hand keeps its workflows, "" when it is not known.
func (e *Engine) WorkflowsOf() string {
	for _, dir := range []string{".github", ".gitea", ".forgejo"} {
		if info, err := fs.Stat(e.work, dir); err == nil && info.IsDir() {
			return dir + "/workflows"
		}
	}
	remote := e.store.RemoteURL()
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

// unitOfSource is a document that fits the Terraform module in a Unit's source; the one that is given for everything else.
func (e *Engine) unitOfSource(u scaffold.Unit) scaffold.Document {
	if u.Kind != "Terraform" || !fs.ValidPath(path.Clean(u.SourcePath)) {
		return u
	}
	if _, err := fs.Stat(e.work, path.Clean(u.SourcePath)); errors.Is(err, os.ErrNotExist) {
		return u
	}
	if found, ok := adopt.Unit(ownership.Worktree{FS: e.work, Dir: e.root}, u.SourcePath, u.Environment, u.Name); ok {
		return found
	}
	return u
}

// Summary counts what an initialization wrote: "7 files, 2 kept".
func Summary(files []WrittenFile) string {
	kept := len(files) - len(slices.DeleteFunc(slices.Clone(files), func(f WrittenFile) bool { return f.Kept }))
	text := fmt.Sprintf("%d files", len(files)-kept)
	if kept > 0 {
		text += fmt.Sprintf(", %d kept as they are", kept)
	}
	return text
}
