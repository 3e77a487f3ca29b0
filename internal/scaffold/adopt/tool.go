package adopt

import (
	"cmp"
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A program is a tool by its name in a Unit and in .tool-versions.
type program string

const (
	terraformProgram  program = "terraform"
	openTofuProgram   program = "opentofu"
	terragruntProgram program = "terragrunt"
	// eitherProgram is the subject of TF_VERSION, which gives a version but does not choose between Terraform and OpenTofu.
	eitherProgram program = "tf"
)

// evidence holds the programs that some files name, with their versions. A version is empty unless it is exact and unambiguous.
type evidence map[program]string

func (e evidence) add(p program, version string) {
	if !exactVersion.MatchString(version) {
		version = ""
	}
	if earlier := e[p]; earlier != "" && version != "" && earlier != version {
		e[p] = ambiguous
	} else {
		e[p] = cmp.Or(earlier, version)
	}
}

const ambiguous = "several"

func (e evidence) version(p program) string {
	if e[p] == ambiguous {
		return ""
	}
	return e[p]
}

// tool returns Terraform or OpenTofu if the evidence names exactly one of them.
func (e evidence) tool() program {
	_, terraform := e[terraformProgram]
	_, tofu := e[openTofuProgram]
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
	// oldTerragrunt matches the versions before 0.67.
	oldTerragrunt = regexp.MustCompile(`^0\.([1-5]?\d|6[0-6])\.`)
	lockRegistry  = regexp.MustCompile(`(?m)^provider "registry\.(terraform|opentofu)\.`)
	// pinnedTool matches a line of .tool-versions or mise.toml.
	pinnedTool = regexp.MustCompile(`(?m)^\s*(terraform|opentofu|terragrunt)[ \t]+(?:=\s*)?["']?v?([\w.-]*)|^\s*(terraform|opentofu|terragrunt)=["']?v?([\w.-]*)`)
	// installedTool matches a setup action, an image or a version setting in a CI configuration.
	installedTool = regexp.MustCompile(`(?i)setup-(terraform|opentofu)\b|(?:hashicorp|opentofu)/(terraform|opentofu):([\w.-]*)|` +
		`\b(terraform|opentofu|tofu|terragrunt|tg|tf)[_-]?version["']?[ \t]*[:=][ \t]*["']?v?([\w.-]*)`)
	calledTool = regexp.MustCompile(`\b(terraform|tofu) (?:-chdir|init|plan|apply)\b`)
	comment    = regexp.MustCompile(`(?m)(^|\s)#.*$`)
)

// programNamed accepts the usual spellings of a program, and the path of its binary.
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

// scan collects the matches of a pattern whose groups are a program and, optionally, its version.
func (repo *repository) scan(pattern *regexp.Regexp, files ...string) evidence {
	found := evidence{}
	for _, file := range files {
		data, _ := repo.tree.ReadFile(file) // a missing file is no evidence
		for _, match := range pattern.FindAllStringSubmatch(comment.ReplaceAllString(string(data), ""), -1) {
			groups := append(filter(match[1:], func(group string) bool { return group != "" }), "")
			found.add(programNamed(groups[0]), groups[1])
		}
	}
	return found
}

// isAutomation reports whether a file may install or run the tool.
func isAutomation(file string) bool {
	return isPipeline(file) || path.Ext(file) == ".sh" || slices.Contains([]string{"Makefile", "justfile", "Taskfile.yml"}, path.Base(file))
}

// toolEvidence is the evidence that applies to the whole repository.
type toolEvidence struct{ locks, installs, calls evidence }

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

func (repo *repository) readToolEvidence() toolEvidence {
	files := repo.jobFiles()
	return toolEvidence{locks: repo.scan(lockRegistry, repo.lockFiles...), installs: repo.scan(installedTool, files...),
		calls: repo.scan(calledTool, files...)}
}

// pinsIn returns the pins in the version files of one directory. The results are shared.
func (repo *repository) pinsIn(dir string) (followed, mise evidence) {
	if known, ok := repo.pinned[dir]; ok {
		return known[0], known[1]
	}
	followed = repo.scan(pinnedTool, path.Join(dir, ".tool-versions"))
	for _, p := range []program{terraformProgram, openTofuProgram, terragruntProgram} {
		if data, err := repo.tree.ReadFile(path.Join(dir, "."+string(p)+"-version")); err == nil {
			delete(followed, p)
			followed.add(p, strings.TrimPrefix(strings.TrimSpace(string(data)), "v"))
		}
	}
	mise = repo.scan(pinnedTool, path.Join(dir, "mise.toml"), path.Join(dir, ".mise.toml"))
	repo.pinned[dir] = [2]evidence{followed, mise}
	return followed, mise
}

// pins returns the nearest pin of each program in version files. The driver reads the versions of the first result by itself.
func (r *root) pins() (followed, mise evidence) {
	followed, mise = evidence{}, evidence{}
	for _, dir := range append([]string{"."}, ancestry(r.home)...) {
		here, inMise := r.pinsIn(dir)
		if here.tool() != "" {
			delete(followed, terraformProgram)
			delete(followed, openTofuProgram)
		}
		maps.Copy(followed, here)
		maps.Copy(mise, inMise)
	}
	return followed, mise
}

// chooseTool sets the tool from the most specific evidence that names only one, and the version unless a version file has it.
func (a *adoption) chooseTool(in *instance) {
	followed, mise := in.pins()
	var configured program
	for _, p := range in.projects() {
		if in.version = strings.TrimPrefix(p.Version, "v"); p.Distribution != "" || in.version != "" {
			configured = cmp.Or(programNamed(p.Distribution), terraformProgram)
		}
	}
	if in.configuration != nil && configured == "" {
		configured = programNamed(in.configuration.Binary)
	}
	if in.tofuDirs[in.dir] || in.tofuDirs[in.moduleDir()] {
		configured = openTofuProgram
	}
	locks := in.scan(lockRegistry, path.Join(in.home, lockFile))
	in.tool = cmp.Or(configured, followed.tool(), mise.tool(), locks.tool(), a.tools.installs.tool(), a.tools.locks.tool(), a.tools.calls.tool())
	_, pinned := followed[in.tool]
	if in.tool != "" && in.version == "" && !pinned {
		in.version = cmp.Or(mise.version(in.tool), a.tools.installs.version(in.tool))
		if in.version == "" && in.tool == a.tools.installs.tool() {
			in.version = a.tools.installs.version(eitherProgram)
		}
	}
	if _, pinned := followed[terragruntProgram]; !pinned {
		in.terragruntPin = cmp.Or(mise.version(terragruntProgram), a.tools.installs.version(terragruntProgram))
	}
	if version := cmp.Or(in.terragruntPin, followed.version(terragruntProgram)); in.inPlace() && oldTerragrunt.MatchString(version) {
		in.remarks.add(noteOldTerragrunt, "Terragrunt "+version)
	}
	switch {
	case !a.Workflow:
	case in.tool == "":
		in.remarks.add(noteUnknownTool, in.home)
	case in.tool == terraformProgram && in.version == "" && !pinned:
		in.remarks.add(noteTerraformVersion, in.home)
	}
}

const (
	lockFile = ".terraform.lock.hcl"

	noteUnknownTool = "the repository does not show whether you use Terraform or OpenTofu, so the Action runs OpenTofu. " +
		"For Terraform, write its version to .terraform-version"
	noteOldTerragrunt = "the repository uses this version, but gitopsctr needs 0.67 or later. " +
		"Upgrade it, and set terraform.terragrunt.version in the Units or in .terragrunt-version"
	noteTerraformVersion = "the Action needs a version to install Terraform. Write it to .terraform-version"
)
