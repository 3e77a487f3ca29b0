package driver

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A BuildTester can build in Plan, to find errors before the merge. It then accepts placeholders in the spec, and warns if it skips the build.
type BuildTester interface {
	// TestsBuild reports whether Plan is to build for an authored or desired spec.
	TestsBuild(spec *document.Node) bool
}

// TestsBuild reports whether the plan of a Unit is to build.
func (r Registry) TestsBuild(kind string, spec *document.Node) bool {
	tester, ok := r[kind].(BuildTester)
	return ok && tester.TestsBuild(spec)
}

// untestedBuild begins the warning of a plan that skips a build. The reason follows.
const untestedBuild = "the build was not tested, because "

// SkippedBuild returns that warning for a job that lacks some credentials.
func SkippedBuild(missing ...string) string {
	return untestedBuild + "this job lacks " + wording.All(missing) + "; give the job that plans read-only credentials for it"
}

// UnknownBuildSettings returns that warning if a value that the build reads is not known yet, and otherwise "". A build reads all of the spec
// except publish.
func (u Unit) UnknownBuildSettings() string {
	var fields []string
	add := func(pointer string) {
		if tokens, _ := document.ParsePointer(pointer); len(tokens) > 0 && tokens[0] != "publish" {
			fields = append(fields, strings.Join(tokens, "."))
		}
	}
	for _, pointer := range u.Guessed {
		add(pointer)
	}
	for _, use := range resource.SecretsOf(u.Kind, u.Spec) {
		if u.Secrets[use.SecretSource].Unknown {
			add(use.At)
		}
	}
	if fields == nil {
		return ""
	}
	return untestedBuild + "it needs " + wording.All(fields) + ", which only the deployment of another Unit supplies"
}
