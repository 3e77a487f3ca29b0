package adopt

import (
	"io/fs"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/workflowfile"
)

// Notes on existing Units that name no tool.
const (
	noteInstalledTool   = "the Units name no tool, so the jobs install the one that the repository uses, and run directly on the runner"
	noteLatestTerraform = "the Units name no tool, so the jobs install the latest Terraform. Write its version to .terraform-version"
	noteOtherTool       = "the Units name no tool, and the jobs run another tool or version than the repository uses. " +
		"Set terraform.tool and terraform.version before an apply rewrites the state"
)

// A ToolChoice holds the tools that Propose would write into existing Units that name none. Their documents are not changed, so the
// workflow has to provide the tool.
type ToolChoice struct {
	instances []*instance
}

// ChooseTools chooses the tool of the modules in dirs. workflow is the path of the generated workflow, which is no evidence.
func ChooseTools(tree config.Tree, dirs []string, workflow string) (ToolChoice, error) {
	if len(dirs) == 0 {
		return ToolChoice{}, nil
	}
	finder := newRootFinder(tree, nil, nil)
	chooser, err := finder.toolChooser(workflow, false)
	if err != nil {
		return ToolChoice{}, err
	}
	var choice ToolChoice
	for _, dir := range dirs {
		for _, r := range finder.rootsIn(dir) {
			in := &instance{root: r, configuration: r.terragrunt}
			chooser.choose(in)
			choice.instances = append(choice.instances, in)
		}
	}
	return choice, nil
}

// toolChooser finds the roots, and returns a chooser with the evidence of all files except the generated workflow.
func (f *rootFinder) toolChooser(workflow string, forAction bool) (*toolChooser, error) {
	if err := f.findRoots(); err != nil {
		return nil, err
	}
	f.readAtlantis()
	return newToolChooser(f.repository, filter(f.jobFiles(), func(file string) bool { return file != workflow }), forAction), nil
}

// rootsIn returns the roots with a source path. A directory that findRoots has passed over, because it is hidden or has no backend block,
// counts as a root too.
func (f *rootFinder) rootsIn(dir string) []*root {
	if roots := filter(f.roots, func(r *root) bool { return r.dir == dir }); len(roots) > 0 {
		return roots
	}
	entries, _ := f.tree.ReadDir(dir) // a missing directory has no files
	f.tofuDirs[dir] = slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return extensionOf(e.Name()) == ".tofu" })
	return []*root{f.root(dir)}
}

// Common returns the tool of all modules whose tool is known, and its version if they agree on that too. Otherwise it returns the zero value.
func (c ToolChoice) Common() workflowfile.DefaultTool {
	found := evidence{}
	for _, in := range c.instances {
		found.add(in.tool, in.version)
	}
	if tool := found.tool(); tool != "" {
		return workflowfile.DefaultTool{Name: string(tool), Version: found.version(tool)}
	}
	return workflowfile.DefaultTool{}
}

// Notes compares the choice with the tools that a workflow provides, by source path. For a new workflow it also names the tools that agree.
func (c ToolChoice) Notes(provided map[string][]workflowfile.DefaultTool, isNew bool) []scaffold.Note {
	var notes scaffold.Notes
	for _, in := range c.instances {
		// An unknown tool is the team's own choice.
		tools := filter(provided[in.dir], func(t workflowfile.DefaultTool) bool { return t.Name != "" })
		for _, t := range tools {
			switch {
			case in.contradicts(t):
				notes.Add(noteOtherTool, in.place(toolLabel(string(in.tool), in.version), "not "+toolLabel(t.Name, t.Version)))
			case in.tool == "" && t == workflowfile.DefaultTool{Name: string(openTofuProgram)}:
				notes.Add(noteUnknownTool, in.home)
			case t == workflowfile.DefaultTool{Name: string(openTofuProgram)}:
				notes.Add(noteOpenTofuVersion, in.home)
			case t == workflowfile.DefaultTool{Name: string(terraformProgram)}:
				notes.Add(noteLatestTerraform, in.home)
			case isNew && t.Version != "":
				notes.Add(noteInstalledTool, in.place(toolLabel(t.Name, t.Version)))
			}
		}
		if slices.ContainsFunc(tools, func(t workflowfile.DefaultTool) bool { return !in.contradicts(t) }) {
			notes.Merge(in.remarks)
		}
	}
	return notes.Distinct()
}

// contradicts reports whether the instance has another tool or version than a job. A range or an expression in the job may mean any version.
func (in *instance) contradicts(t workflowfile.DefaultTool) bool {
	isComparable := t.Version == "" || exactVersion.MatchString(t.Version)
	hasOtherVersion := in.version != "" && isComparable && in.version != t.Version
	return in.tool != "" && (string(in.tool) != t.Name || hasOtherVersion)
}

func toolLabel(name, version string) string { return strings.TrimSpace(name + " " + version) }
