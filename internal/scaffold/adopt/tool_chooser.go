package adopt

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

const lockFile = ".terraform.lock.hcl"

// Notes on the tool of a Unit.
const (
	noteUnknownTool = "the repository does not show whether you use Terraform or OpenTofu, so the Action runs OpenTofu. " +
		"Write the version of your tool to .terraform-version or .opentofu-version"
	noteOldTerragrunt = "the repository uses this version, but gitopsctr needs 0.67 or later. " +
		"Upgrade it, and set terraform.terragrunt.version in the Units or in .terragrunt-version"
	noteTerraformVersion = "the Action needs a version to install Terraform. Write it to .terraform-version"
	noteOpenTofuVersion  = "the Action runs OpenTofu 1.13 unless you pin a version. Write the one that you use to .opentofu-version"
)

// oldTerragrunt matches the versions before 0.67.
var oldTerragrunt = regexp.MustCompile(`^0\.([1-5]?\d|6[0-6])\.`)

// A toolChooser decides whether each instance runs with Terraform or with OpenTofu, and which versions its document pins.
type toolChooser struct {
	repo *repository
	// forAction reports that the GitHub Action will run the Units. It installs the tool, so it needs to know which.
	forAction bool
	// locks, installs and calls are the evidence of the whole repository: its lock files, the tools that its CI jobs install, and the
	// commands that they run.
	locks, installs, calls evidence
	// pinsByDir caches the results of pinsIn.
	pinsByDir map[string]pins
}

// pins are the versions that the files of version managers give.
type pins struct {
	// versionFiles come from .tool-versions and from files such as .terraform-version. The driver reads these files in every run, so a
	// document does not repeat their versions.
	versionFiles evidence
	// overridden come from .tool-versions, if a file such as .terraform-version in the same directory takes precedence.
	overridden evidence
	// mise come from mise.toml, which the driver does not read.
	mise evidence
}

func newToolChooser(repo *repository, jobFiles []string, forAction bool) *toolChooser {
	return &toolChooser{
		repo:      repo,
		forAction: forAction,
		locks:     repo.scan(lockRegistry, repo.lockFiles...),
		installs:  repo.scan(installedTool, jobFiles...),
		calls:     repo.scan(calledTool, jobFiles...),
		pinsByDir: map[string]pins{},
	}
}

// choose sets the tool of an instance and the versions that its document pins, and notes what the user must still decide.
func (c *toolChooser) choose(in *instance) {
	pinned := c.nearestPins(in.home)
	configured, version := in.configuredTool()
	ownLock := c.repo.scan(lockRegistry, path.Join(in.home, lockFile))
	// The most specific evidence that names only one tool decides.
	in.tool = cmp.Or(configured, pinned.versionFiles.tool(), pinned.mise.tool(), ownLock.tool(),
		c.installs.tool(), c.locks.tool(), c.calls.tool())

	in.version = version
	needsVersion := in.version == "" && !pinned.versionFiles.mentions(in.tool)
	if in.tool != "" && needsVersion {
		in.version = c.toolVersion(in.tool, pinned)
	}
	in.followRequiredVersion(pinned.versionFiles)
	c.chooseTerragruntVersion(in, pinned)
	c.reportConflicts(in, pinned)

	if !c.forAction {
		return
	}
	lacksVersion := needsVersion && in.version == ""
	switch {
	case in.tool == "":
		in.remarks.Add(noteUnknownTool, in.home)
	case in.tool == terraformProgram && lacksVersion:
		in.remarks.Add(noteTerraformVersion, in.home)
	case in.tool == openTofuProgram && lacksVersion:
		in.remarks.Add(noteOpenTofuVersion, in.home)
	}
}

// configuredTool returns the tool that the instance's own configuration demands, and the version that Atlantis gives. Either may be
// empty. Files that only OpenTofu can read take precedence over Atlantis, and Atlantis over Terragrunt's terraform_binary.
func (in *instance) configuredTool() (tool program, version string) {
	for _, project := range in.projects() {
		version = strings.TrimPrefix(project.Version, "v")
		if project.Distribution != "" || version != "" {
			tool = cmp.Or(programNamed(project.Distribution), terraformProgram)
		}
	}
	if in.configuration != nil && tool == "" {
		tool = programNamed(in.configuration.Binary)
	}
	hasTofuFile := in.tofuDirs[in.dir] || in.tofuDirs[in.moduleDir()]
	if hasTofuFile || len(in.module.CompatibleTofuVersions) > 0 {
		tool = openTofuProgram
	}
	return tool, version
}

// toolVersion returns the version of Terraform or OpenTofu that mise or the CI jobs install, or "".
func (c *toolChooser) toolVersion(tool program, pinned pins) string {
	version := cmp.Or(pinned.mise.version(tool), c.installs.version(tool))
	if version == "" && tool == c.installs.tool() {
		return c.installs.version(eitherProgram)
	}
	return version
}

// chooseTerragruntVersion pins the version of Terragrunt unless a version file does, and notes a version that is too old.
func (c *toolChooser) chooseTerragruntVersion(in *instance, pinned pins) {
	if !pinned.versionFiles.mentions(terragruntProgram) {
		in.terragruntPin = cmp.Or(pinned.mise.version(terragruntProgram), c.installs.version(terragruntProgram))
	}
	version := cmp.Or(in.terragruntPin, pinned.versionFiles.version(terragruntProgram))
	if in.inPlace() && oldTerragrunt.MatchString(version) {
		in.remarks.Add(noteOldTerragrunt, "Terragrunt "+version)
	}
}

// nearestPins returns, for each program, the pin in the closest directory at or above home.
func (c *toolChooser) nearestPins(home string) pins {
	nearest := pins{versionFiles: evidence{}, overridden: evidence{}, mise: evidence{}}
	for _, dir := range append([]string{"."}, ancestry(home)...) {
		here := c.pinsIn(dir)
		if here.versionFiles.tool() != "" { // a closer choice of one tool also cancels a pin of the other
			delete(nearest.versionFiles, terraformProgram)
			delete(nearest.versionFiles, openTofuProgram)
		}
		maps.Copy(nearest.versionFiles, here.versionFiles)
		maps.DeleteFunc(nearest.overridden, func(p program, _ []string) bool { return here.versionFiles.mentions(p) })
		maps.Copy(nearest.overridden, here.overridden)
		maps.Copy(nearest.mise, here.mise)
	}
	return nearest
}

// pinsIn returns the pins of one directory. The result is cached, so callers must not change it.
func (c *toolChooser) pinsIn(dir string) pins {
	if cached, ok := c.pinsByDir[dir]; ok {
		return cached
	}
	found := pins{
		versionFiles: c.repo.scan(pinnedTool, path.Join(dir, ".tool-versions")),
		overridden:   evidence{},
		mise:         c.repo.scan(pinnedTool, path.Join(dir, "mise.toml"), path.Join(dir, ".mise.toml")),
	}
	for _, p := range []program{terraformProgram, openTofuProgram, terragruntProgram} {
		data, err := c.repo.tree.ReadFile(path.Join(dir, "."+string(p)+"-version"))
		if err != nil {
			continue // the file is optional
		}
		if found.versionFiles.mentions(p) {
			found.overridden[p] = found.versionFiles[p]
			delete(found.versionFiles, p)
		}
		found.versionFiles.add(p, strings.TrimPrefix(strings.TrimSpace(string(data)), "v"))
	}
	c.pinsByDir[dir] = found
	return found
}

const noteConflictingPins = "the repository pins different tools or versions. " +
	"Check tool and version in the Units, which override the version files, or make the pins agree"

// reportConflicts notes the pins that contradict the tool or the versions with which an instance will run. pinned are its nearest pins.
func (c *toolChooser) reportConflicts(in *instance, pinned pins) {
	sources := []evidence{pinned.versionFiles, pinned.overridden, pinned.mise, c.installs}
	conflicts := conflictingTools(in.tool, sources)
	if in.tool != "" {
		conflicts = append(conflicts, conflictingVersions(in.tool, cmp.Or(in.version, pinned.versionFiles.version(in.tool)), sources)...)
	}
	if in.inPlace() {
		used := cmp.Or(in.terragruntPin, pinned.versionFiles.version(terragruntProgram))
		conflicts = append(conflicts, conflictingVersions(terragruntProgram, used, sources)...)
	}
	if len(conflicts) > 0 {
		in.remarks.Add(noteConflictingPins, in.place(conflicts...))
	}
}

// conflictingTools describes a source that names only the other one of Terraform and OpenTofu.
func conflictingTools(used program, sources []evidence) []string {
	for _, source := range sources {
		if other := source.tool(); other != "" && other != used {
			return []string{string(used) + ", not " + string(other)}
		}
	}
	return nil
}

// conflictingVersions describes the versions of the sources that lack the one that is used. A source that has it among others agrees,
// because CI may install a version for each root.
func conflictingVersions(p program, used string, sources []evidence) []string {
	var others []string
	for _, source := range sources {
		versions := source[p]
		if p != terragruntProgram {
			versions = slices.Concat(versions, source[eitherProgram])
		}
		if !slices.Contains(versions, used) {
			others = append(others, versions...)
		}
	}
	others = slices.Compact(slices.Sorted(slices.Values(others)))
	switch {
	case used == "" && len(others) > 1:
		return []string{string(p) + " " + strings.Join(others, " or ")}
	case used != "" && len(others) > 0:
		return []string{string(p) + " " + used + ", not " + strings.Join(others, " or ")}
	}
	return nil
}

const (
	noteRequiredVersion     = "the module requires this version, but the Unit is not pinned to it. Set terraform.tool and terraform.version"
	noteRequiredOfTerraform = "required_version in a .tf file is no pin, because OpenTofu 1.12 and later ignore it. " +
		"Check the version that runs, which terraform.version or .opentofu-version chooses"
)

// exactConstraint matches a constraint that allows one version, and captures MAJOR.MINOR and the rest.
var exactConstraint = regexp.MustCompile(`(?:^|,)\s*=?\s*v?(\d+\.\d+)(\.\d+(?:-[0-9A-Za-z.]+)?)?\s*(?:,|$)`)

// followRequiredVersion pins the exact version that an instance's module requires, if it is a release of the instance's tool and nothing
// else pins that. It notes a required version with which the instance may not run.
func (in *instance) followRequiredVersion(versionFiles evidence) {
	ofTofu := onlyVersion(slices.Concat(in.module.CompatibleTofuVersions, in.module.RequiredTofuVersions))
	required := cmp.Or(ofTofu, onlyVersion(in.module.RequiredVersions))
	if required == "" {
		return
	}
	isAmbiguous := in.tool == openTofuProgram && ofTofu == ""
	if in.tool != "" && !isAmbiguous && !versionFiles.mentions(in.tool) {
		in.version = cmp.Or(in.version, required)
	}
	switch {
	case cmp.Or(in.version, versionFiles.version(in.tool)) == required:
	case isAmbiguous:
		in.remarks.Add(noteRequiredOfTerraform, in.place(required))
	default:
		in.remarks.Add(noteRequiredVersion, in.place(required))
	}
}

// onlyVersion returns the version that one of the constraints demands exactly, or "".
func onlyVersion(constraints []string) string {
	match := exactConstraint.FindStringSubmatch(strings.Join(constraints, ","))
	if match == nil {
		return ""
	}
	return match[1] + cmp.Or(match[2], ".0")
}
