package workflowfile

import (
	"fmt"
	"maps"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A DefaultTool is the tool with which a job runs the Terraform Units that name none, in their document or in a version file.
//
// A workflow chooses it with a setup step, because the driver searches PATH last. An input of the Action would also override the version
// files of other Units. Without such a step, the container runs its own OpenTofu.
type DefaultTool struct {
	// Name is "terraform" or "opentofu", as in a Unit. It is "" if the tool is unknown.
	Name string
	// Version is "" for the container's release or the latest one.
	Version string
}

const (
	terraformName = "terraform"
	openTofuName  = "opentofu"
)

// needsSetup reports whether the container lacks the tool.
func (t DefaultTool) needsSetup() bool { return t.Name == terraformName || t.Version != "" }

func (t DefaultTool) toolchain() Toolchain {
	if t.Name == terraformName {
		return Toolchain{tool: terraformTool, version: t.Version}
	}
	return Toolchain{tool: openTofuTool, version: t.Version}
}

// DefaultToolDirs returns the source paths of the Units that name no tool.
func (w Workflow) DefaultToolDirs() []string {
	return slices.Compact(slices.Sorted(slices.Values(w.needs(w.environments()...).DefaultToolDirs)))
}

// DefaultToolsIn returns the tools with which a workflow file deploys the Units that name none, by their source path.
func (w Workflow) DefaultToolsIn(file []byte) map[string][]DefaultTool {
	workflow := parseNode(string(file))
	tools := map[string][]DefaultTool{}
	for _, name := range w.environments() {
		for _, dir := range w.Needs[name].DefaultToolDirs {
			tools[dir] = append(tools[dir], defaultToolOf(workflow, deployingJob(workflow, name)))
		}
	}
	return tools
}

// deployingJob returns the first generated job that deploys an environment, or nil.
func deployingJob(workflow *yaml.Node, environment string) *yaml.Node {
	for _, id := range keys(field(workflow, "jobs")) {
		job := field(workflow, "jobs", id)
		step := generatedStep(job)
		if deliversStage(step) && slices.Contains(deployedBy(workflow, id, step), environment) {
			return job
		}
	}
	return nil
}

// defaultToolOf returns the default tool of a generated job, in the driver's order of precedence. It is unknown for a nil job, for a
// program that the team names by its path, and for the runner's own.
func defaultToolOf(workflow, job *yaml.Node) DefaultTool {
	step := generatedStep(job)
	for _, name := range []string{terraformName, openTofuName} {
		if version := textOf(field(step, "with", name+"-version")); version != "" {
			return DefaultTool{name, version}
		}
	}
	setsPath := func(scope *yaml.Node) bool { return field(scope, "env", "GITOPSCTR_TERRAFORM") != nil }
	if step == nil || field(step, "with", "terraform") != nil || slices.ContainsFunc([]*yaml.Node{step, job, workflow}, setsPath) {
		return DefaultTool{}
	}
	if !splitUses(textOf(field(step, "uses"))).host {
		return DefaultTool{Name: openTofuName}
	}
	if setup := stepUsing(job, setupTerraform); setup != nil {
		return DefaultTool{terraformName, textOf(field(setup, "with", "terraform_version"))}
	}
	if setup := stepUsing(job, setupOpenTofu); setup != nil {
		return DefaultTool{openTofuName, textOf(field(setup, "with", "tofu_version"))}
	}
	return DefaultTool{}
}

// stepUsing returns the first step of a job that uses an action, or nil.
func stepUsing(job *yaml.Node, action string) *yaml.Node {
	for _, step := range stepsOf(job) {
		if actionOf(step) == action {
			return step
		}
	}
	return nil
}

// keptDefaultTool returns the DefaultTool with which to render the update of a workflow. It is Terraform if all jobs that run drivers
// set that up. It has no version, because the update keeps the inputs of the existing steps.
func keptDefaultTool(workflow *yaml.Node) (kept DefaultTool) {
	for _, id := range keys(field(workflow, "jobs")) {
		job := field(workflow, "jobs", id)
		if step := generatedStep(job); id != checkJob && !deliversStage(step) {
			continue
		}
		if stepUsing(job, setupTerraform) == nil || defaultToolOf(workflow, job).Name != terraformName {
			return DefaultTool{}
		}
		kept = DefaultTool{Name: terraformName}
	}
	return kept
}

// A ToolChangeError refuses an update after which Terraform would run the Units that OpenTofu ran, or the reverse.
type ToolChangeError struct {
	// Dirs are the source paths of the Units.
	Dirs []string
}

func (e *ToolChangeError) Error() string {
	return fmt.Sprintf("the update would change the tool of the Units in %s, which name none and so get Terraform in any job that installs it; "+
		"set terraform.tool in them", wording.All(e.Dirs))
}

// checkDefaultTools returns a *ToolChangeError if the updated workflow plans or deploys a Unit with another tool than the existing one.
func (u *update) checkDefaultTools(updated *yaml.Node) error {
	existing := parseNode(u.existing)
	changes := func(old, fresh *yaml.Node) bool {
		ranTerraform := defaultToolOf(existing, old).Name == terraformName
		runsTerraform := defaultToolOf(updated, fresh).Name == terraformName
		return generatedStep(old) != nil && ranTerraform != runsTerraform
	}
	changesPlans := changes(field(existing, "jobs", checkJob), field(updated, "jobs", checkJob))
	changed := map[string]bool{}
	for _, name := range u.environments() {
		old := deployingJob(existing, name)
		if old != nil && (changesPlans || changes(old, deployingJob(updated, name))) {
			for _, dir := range u.Needs[name].DefaultToolDirs {
				changed[dir] = true
			}
		}
	}
	if len(changed) > 0 {
		return &ToolChangeError{Dirs: slices.Sorted(maps.Keys(changed))}
	}
	return nil
}
