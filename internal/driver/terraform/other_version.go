package terraform

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"strings"

	"golang.org/x/mod/semver"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// otherVersion returns a warning if a Unit that pins no version replaces resources, and another minor version wrote its state. A function
// such as base64gzip may give another result in each. Otherwise it returns "".
func (s *session) otherVersion(p *plans.Plan) string {
	if s.pin.Version != "" || p.Changes.Replace == 0 || p.Version == "" {
		return ""
	}
	_, recorded, _ := strings.Cut(s.unit.Previous.Tool, " ")
	wrote := cmp.Or(versionInState(s.state.LocalFile()), recorded)
	if wrote == "" || semver.MajorMinor("v"+wrote) == semver.MajorMinor("v"+p.Version) {
		return ""
	}
	return fmt.Sprintf("Version %s wrote the state, and %s %s plans it. That alone can cause a replacement. "+
		"To avoid that, set spec.terraform.tool and spec.terraform.version to the tool and the version that wrote it.", wrote, s.cli.tool.Name, p.Version)
}

// versionInState returns the version that wrote a state file, or "" if that is missing or encrypted. The commands of the tools do not help
// with other backends: they print their own version in its place.
func versionInState(file string) string {
	var state struct {
		Version string `json:"terraform_version"`
	}
	if data, err := os.ReadFile(file); err == nil && json.Unmarshal(data, &state) == nil && semver.IsValid("v"+state.Version) {
		return state.Version
	}
	return ""
}
