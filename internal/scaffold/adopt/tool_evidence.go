package adopt

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
)

// A program is Terraform, OpenTofu or Terragrunt, spelled as in a Unit and in .tool-versions.
type program string

const (
	terraformProgram  program = "terraform"
	openTofuProgram   program = "opentofu"
	terragruntProgram program = "terragrunt"
	// eitherProgram stands for TF_VERSION in a workflow, which gives a version but does not choose between Terraform and OpenTofu.
	eitherProgram program = "tf"
)

// evidence holds the programs that some files mention, each with the distinct exact versions that they give for it.
type evidence map[program][]string

// add records that a file mentions a program. It ignores a version that is not exact.
func (e evidence) add(p program, version string) {
	versions := e[p]
	if exactVersion.MatchString(version) {
		versions = lists.AppendNew(versions, version)
	}
	e[p] = versions
}

// mentions reports whether any file mentions the program, with or without a version.
func (e evidence) mentions(p program) bool {
	_, ok := e[p]
	return ok
}

// version returns the exact version of a program, or "" if the files give none or several.
func (e evidence) version(p program) string {
	if len(e[p]) != 1 {
		return ""
	}
	return e[p][0]
}

// tool returns Terraform or OpenTofu if the evidence mentions exactly one of them, and otherwise "".
func (e evidence) tool() program {
	terraform := e.mentions(terraformProgram)
	tofu := e.mentions(openTofuProgram)
	switch {
	case terraform == tofu:
		return ""
	case tofu:
		return openTofuProgram
	}
	return terraformProgram
}

var (
	exactVersion = regexp.MustCompile(`^\d+\.\d+\.\d+(-[0-9A-Za-z.]+)?$`)
	// lockRegistry matches a provider in a lock file. Its registry shows which tool wrote the file.
	lockRegistry = regexp.MustCompile(`(?m)^provider "registry\.(terraform|opentofu)\.`)
	// pinnedTool matches a line of .tool-versions or mise.toml.
	pinnedTool = regexp.MustCompile(`(?m)^\s*(terraform|opentofu|terragrunt)[ \t]+(?:=\s*)?["']?v?([\w.-]*)|^\s*(terraform|opentofu|terragrunt)=["']?v?([\w.-]*)`)
	// installedTool matches a setup action, an image or a version setting in a CI configuration.
	installedTool = regexp.MustCompile(`(?i)setup-(terraform|opentofu)\b|(?:hashicorp|opentofu)/(terraform|opentofu):([\w.-]*)|` +
		`\b(terraform|opentofu|tofu|terragrunt|tg|tf)[_-]?version["']?[ \t]*[:=][ \t]*["']?v?([\w.-]*)`)
	// calledTool matches a command line that runs the tool.
	calledTool = regexp.MustCompile(`\b(terraform|tofu) (?:-chdir|init|plan|apply)\b`)
	comment    = regexp.MustCompile(`(?m)(^|\s)#.*$`)
)

// programNamed returns the program for one of its usual spellings or for the path of its binary. It returns "" for other names.
func programNamed(name string) program {
	switch name = strings.ToLower(path.Base(name)); {
	case strings.Contains(name, "tofu"):
		return openTofuProgram
	case name == "terragrunt", name == "tg":
		return terragruntProgram
	case name == "tf":
		return eitherProgram
	case strings.HasPrefix(name, "terraform"):
		return terraformProgram
	}
	return ""
}

// scan searches files, without their comments, for a pattern. The first group that matched is a program, and the second, if any,
// its version.
func (repo *repository) scan(pattern *regexp.Regexp, files ...string) evidence {
	found := evidence{}
	for _, file := range files {
		data, _ := repo.tree.ReadFile(file) // a missing file is no evidence
		for _, match := range pattern.FindAllStringSubmatch(comment.ReplaceAllString(string(data), ""), -1) {
			groups := filter(match[1:], func(group string) bool { return group != "" })
			groups = append(groups, "") // the version, if the match has none
			found.add(programNamed(groups[0]), groups[1])
		}
	}
	return found
}

// These identify Makefiles and scripts. In scriptDirs, so does a name without an extension.
var (
	scriptNames      = strings.Fields("makefile gnumakefile justfile taskfile.yml taskfile.yaml deploy apply")
	scriptExtensions = strings.Fields(".sh .bash .ps1 .mk")
	scriptDirs       = strings.Fields("bin script scripts ci")
)

// isAutomation reports whether a file may install or run the tool.
func isAutomation(file string) bool {
	name := strings.ToLower(path.Base(file))
	if path.Ext(name) == "" {
		return isPipeline(file) || slices.Contains(scriptNames, name) || slices.Contains(scriptDirs, path.Base(path.Dir(file)))
	}
	return isPipeline(file) || slices.Contains(scriptNames, name) || slices.Contains(scriptExtensions, path.Ext(name))
}

// jobFiles returns the CI configurations, and the scripts that they may run.
func (repo *repository) jobFiles() []string {
	return slices.Concat(repo.automationFiles, repo.glob(jobPatterns))
}

// glob returns the files that match any of the patterns.
func (repo *repository) glob(patterns []string) (files []string) {
	for _, pattern := range patterns {
		matches, _ := fs.Glob(repo.tree, pattern) // the patterns are valid
		files = append(files, matches...)
	}
	return files
}
