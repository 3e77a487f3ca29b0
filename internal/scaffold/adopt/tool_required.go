package adopt

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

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
