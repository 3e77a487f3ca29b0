package workflowfile

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// A Toolchain is a tool that a setup step installs. At most one of version and versionFile is set.
type Toolchain struct {
	tool                 tool
	version, versionFile string
}

// A tool is named after its main program.
type tool string

const (
	bunTool       tool = "bun"
	buildxTool    tool = "buildx"
	cacheTool     tool = "buildx for a cache"
	corepackTool  tool = "corepack"
	gkeTool       tool = "gke-gcloud-auth-plugin"
	goTool        tool = "go"
	kubeloginTool tool = "kubelogin"
	nodeTool      tool = "node"
	openTofuTool  tool = "tofu"
	pythonTool    tool = "python"
	terraformTool tool = "terraform"
	uvTool        tool = "uv"
)

// A setup says how a workflow installs a tool.
type setup struct {
	tool tool
	// programs are the commands that require the tool.
	programs []string
	// steps install the tool. setupSteps adds the input that selects the version.
	steps []setupStep
	// versionFiles are searched from source.path upwards. Without one, the version is latest. Both are empty for a tool whose
	// step needs no version.
	versionFiles []string
	latest       string
	// optionalInput selects a version, for a tool whose step installs the latest one by default.
	optionalInput string
}

const (
	setupTerraform = "hashicorp/setup-terraform"
	setupOpenTofu  = "opentofu/setup-opentofu"
	setupBuildx    = "docker/setup-buildx-action"
	// cacheStepName shows an update that the file has the host variant because of a layer cache, and not by the team's choice.
	cacheStepName = "Set up Buildx for the layer cache"
)

var buildxStep = setupStep{Name: "Set up Buildx", Uses: setupBuildx + "@v4"}

// setups are in the order of their steps.
var setups = []setup{
	{tool: terraformTool, programs: []string{"terraform"}, optionalInput: "terraform_version",
		steps: []setupStep{{Name: "Set up Terraform", Uses: setupTerraform + "@v4", With: []string{"terraform_wrapper: false"}}}},
	{tool: openTofuTool, programs: []string{"tofu"}, optionalInput: "tofu_version",
		steps: []setupStep{{Name: "Set up OpenTofu", Uses: setupOpenTofu + "@v2", With: []string{"tofu_wrapper: false"}}}},
	{tool: goTool, programs: []string{"go"}, versionFiles: []string{"go.mod"}, latest: "stable",
		steps: []setupStep{{Name: "Set up Go", Uses: "actions/setup-go@v7", With: []string{"cache: false"}}}},
	{tool: nodeTool, programs: []string{"node", "npm", "npx", "pnpm", "yarn", "corepack"},
		versionFiles: []string{".nvmrc", ".node-version"}, latest: "26",
		steps: []setupStep{{Name: "Set up Node.js", Uses: "actions/setup-node@v7", With: []string{"package-manager-cache: false"}}}},
	{tool: corepackTool, programs: []string{"pnpm", "yarn", "corepack"},
		steps: []setupStep{{Name: "Set up Corepack", Run: "npm install --global --force corepack"}}},
	{tool: bunTool, programs: []string{"bun", "bunx"}, versionFiles: []string{".bun-version"}, latest: "latest",
		steps: []setupStep{{Name: "Set up Bun", Uses: "oven-sh/setup-bun@v2"}}},
	{tool: pythonTool, programs: []string{"python", "python3", "pip", "pip3"}, versionFiles: []string{".python-version"}, latest: "3.x",
		steps: []setupStep{{Name: "Set up Python", Uses: "actions/setup-python@v7"}}},
	{tool: uvTool, programs: []string{"uv", "uvx"},
		steps: []setupStep{{Name: "Set up uv", Uses: "astral-sh/setup-uv@v10.4.2"}}}, // it has no major tags
	{tool: buildxTool, programs: []string{"buildx"},
		steps: []setupStep{{Name: "Set up QEMU", Uses: "docker/setup-qemu-action@v4"}, buildxStep}},
	{tool: cacheTool, steps: []setupStep{{Name: cacheStepName, Uses: buildxStep.Uses}}},
	{tool: gkeTool, programs: []string{"gke-gcloud-auth-plugin"}, steps: []setupStep{{Name: "Set up the GKE credential plugin",
		Uses: "google-github-actions/setup-gcloud@v3", With: []string{"install_components: gke-gcloud-auth-plugin"}}}},
	{tool: kubeloginTool, programs: []string{"kubelogin"}, latest: "v0.2.13", // "latest" needs a token for github.com
		steps: []setupStep{{Name: "Set up kubelogin", Uses: "azure/use-kubelogin@v1.3"}}}, // the tag v1 is still at v1.2, on Node.js 20
}

// toolchainsOf returns the toolchains of a program that runs in dir.
func toolchainsOf(tree fs.FS, dir string, p driver.Program) (found []Toolchain) {
	for _, s := range setups {
		if !slices.Contains(s.programs, p.Name) {
			continue
		}
		t := Toolchain{tool: s.tool, version: p.Version}
		if t.version == "" {
			t.versionFile = nearest(tree, dir, s.versionFiles)
		}
		found = append(found, t)
	}
	return found
}

// nearest returns the first of the files that dir or a parent has, or "".
func nearest(tree fs.FS, dir string, names []string) string {
	for at := dir; fs.ValidPath(at); at = path.Join(at, "..") {
		for _, name := range names {
			// A workflow would evaluate an expression in the path.
			if _, err := fs.Stat(tree, path.Join(at, name)); err == nil && !strings.Contains(at, "${{") {
				return path.Join(at, name)
			}
		}
	}
	return ""
}

// setupSteps returns the steps that install the toolchains, each tool once. A required version wins over a version file.
func setupSteps(toolchains []Toolchain) (steps []setupStep) {
	for _, s := range setups {
		var version, file string
		needed := false
		for _, t := range toolchains {
			if t.tool == s.tool {
				needed = true
				version = cmp.Or(version, t.version)
				file = cmp.Or(file, t.versionFile)
			}
		}
		if !needed {
			continue
		}
		for _, step := range s.steps {
			step.With = append(s.versionInputs(version, file), step.With...)
			steps = append(steps, step)
		}
	}
	return steps
}

// versionInputs returns the YAML entry that selects a version or a version file, if the tool's step needs one.
func (s setup) versionInputs(version, file string) []string {
	switch {
	case s.optionalInput != "" && version != "":
		return []string{s.optionalInput + ": " + strconv.Quote(version)}
	case s.latest == "":
		return nil
	case version == "" && file != "":
		return []string{fmt.Sprintf("%s-version-file: %s", s.tool, scaffold.Scalar(file))}
	}
	return []string{fmt.Sprintf("%s-version: %s", s.tool, strconv.Quote(cmp.Or(version, s.latest)))}
}

// Warnings returns the problems that the user must resolve: conflicting or missing tool versions, and ambiguous environment names.
func (w Workflow) Warnings() (warnings []string) {
	all := w.needs(slices.Sorted(maps.Keys(w.Needs))...)
	versions := map[string]bool{}
	for _, t := range all.Toolchains {
		if t.tool == nodeTool && t.version != "" {
			versions[t.version] = true
		}
	}
	if len(versions) > 1 {
		warnings = append(warnings, "Units require the Node.js versions "+strings.Join(slices.Sorted(maps.Keys(versions)), ", ")+
			", but a job installs only one; use the same build.nodeVersion in all of them")
	}
	for _, name := range w.environments() {
		if slices.Contains(w.environments(), name+"-plan") {
			warnings = append(warnings, "plans of "+name+" would get the credentials of the environment "+name+"-plan; rename that one")
		}
	}
	if slices.Contains(all.Toolchains, Toolchain{tool: terraformTool}) {
		warnings = append(warnings, "Units run Terraform without a version, so the container variant has none and the host variant "+
			"installs the latest; write the version to .terraform-version")
	}
	if !w.Leases && !w.keepsQueuedRuns && !w.Gitea { // Gitea has no queue
		warnings = append(warnings, "the Project has no leases, so manual runs share the queue of pushes, and a push can cancel a queued rollback; "+
			`set spec.effectLease to {store: {branch: {ref: "gitopsctr/leases/{environment}"}}} and update the workflow`)
	}
	return warnings
}
