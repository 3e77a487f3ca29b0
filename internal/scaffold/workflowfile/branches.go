package workflowfile

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// BranchWarnings warns of the triggers and source branches of a workflow file that name only missing branches, as they do after a
// rename. An update keeps these values, because a team may deploy from any branch.
func BranchWarnings(text []byte, exists func(branch string) bool) (warnings []string) {
	mayMatch := func(name string) bool {
		isPatternOrExpression := strings.ContainsAny(name, "*?+[!$")
		return isPatternOrExpression || exists(strings.TrimPrefix(name, "refs/heads/"))
	}
	places := map[string][]string{}
	check := func(place string, value *yaml.Node) {
		if names := scalars(value); len(names) > 0 && !slices.ContainsFunc(names, mayMatch) {
			branch := strings.TrimPrefix(names[0], "refs/heads/")
			places[branch] = append(places[branch], place)
		}
	}
	file := parseNode(string(text))
	for _, event := range []string{"pull_request", "push"} {
		check("on."+event+".branches", field(file, "on", event, "branches"))
	}
	for _, id := range keys(field(file, "jobs")) {
		check("the source-branch of the job "+id, field(generatedStep(field(file, "jobs", id)), "with", "source-branch"))
	}
	for _, branch := range slices.Sorted(maps.Keys(places)) {
		warnings = append(warnings, fmt.Sprintf("the workflow names the branch %s, which does not exist; if it was renamed, write the new name in %s",
			branch, wording.All(places[branch])))
	}
	return warnings
}
