package adopt

import (
	"cmp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lazyregexp"
)

const noteRequiredVersion = "required_version demands this version, but the Unit is not pinned to it. Set terraform.tool and terraform.version"

var (
	// exactConstraint matches a constraint that allows one version, and captures MAJOR.MINOR and the rest.
	exactConstraint = lazyregexp.New(`(?:^|,)\s*=?\s*v?(\d+\.\d+)(\.\d+(?:-[0-9A-Za-z.]+)?)?\s*(?:,|$)`)
	// beforeOpenTofu matches the versions that only Terraform has.
	beforeOpenTofu = lazyregexp.New(`^(0|1\.[0-5])\.`)
)

// followRequiredVersion pins the exact required_version of an instance, if its tool is known and nothing else pins it. It notes a
// required version with which the instance may not run.
func (in *instance) followRequiredVersion(versionFiles evidence) {
	match := exactConstraint.FindStringSubmatch(strings.Join(in.module.RequiredVersions, ","))
	if match == nil {
		return
	}
	required := match[1] + cmp.Or(match[2], ".0")
	isInstallable := in.tool == terraformProgram || (in.tool == openTofuProgram && !beforeOpenTofu.MatchString(required))
	if isInstallable && !versionFiles.mentions(in.tool) {
		in.version = cmp.Or(in.version, required)
	}
	if cmp.Or(in.version, versionFiles.version(in.tool)) != required {
		in.remarks.Add(noteRequiredVersion, in.place(required))
	}
}
