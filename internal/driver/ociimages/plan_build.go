package ociimages

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// TestsBuild implements driver.BuildTester.
func (d *Driver) TestsBuild(spec *document.Node) bool {
	return d.options.PlanBuild && spec.Get("copy").IsNull()
}

// canTestBuild reports whether a plan is to build, and knows the settings of the build. It warns if it does not know them.
func (s *session) canTestBuild() bool {
	if !s.driver.TestsBuild(s.unit.Spec) {
		return false
	}
	if warning := s.unit.UnknownBuildSettings(); warning != "" {
		s.warn(warning)
		return false
	}
	return !s.spec.pending("/build")
}

// testBuild builds the image for a plan. The job of a plan has fewer credentials than that of a deployment, so a missing secret or
// login gives a warning instead of an error. It never writes the layer cache, from which deployments would take unreviewed layers.
func (s *session) testBuild(ctx context.Context) error {
	if missing := append(s.unit.MissingSecrets(), s.settings.missingVariables(s.env())...); len(missing) > 0 {
		s.warn(driver.SkippedBuild(missing...))
		return nil
	}
	s.settings.CacheTo = nil
	_, err := s.newBuilder().build(ctx)
	if failure, ok := errors.AsType[*driver.Error](err); ok {
		if denial := deniedPull(failure.Detail); denial != "" {
			s.warn(driver.SkippedBuild("a docker login (" + denial + ")"))
			return nil
		}
	}
	return err
}

// missingVariables returns the variables that the settings file needs and the job lacks. A CI secret that is not defined arrives as an
// empty variable.
func (s settings) missingVariables(env []string) (missing []string) {
	var needed []string
	for _, secret := range s.Secrets {
		if secret.value == nil {
			needed = append(needed, secret.variable)
		}
	}
	if slices.ContainsFunc(s.SSH, func(agent string) bool { return !strings.Contains(agent, "=") }) { // it names no key or socket
		needed = append(needed, "SSH_AUTH_SOCK")
	}
	for _, name := range needed {
		if value, _ := driver.Lookup(env, name); value == "" {
			missing = append(missing, name)
		}
	}
	return missing
}

var (
	// accessDenied matches the words of BuildKit and of the classic builder for a registry that refuses a request.
	accessDenied = regexp.MustCompile(`401 Unauthorized|403 Forbidden|access denied|no basic auth credentials|failed to authorize|\b(?:unauthorized|denied): `)
	// pullFailure matches the start of their errors for an image that cannot be pulled. The output of a RUN step has a prefix.
	pullFailure = regexp.MustCompile(`^(?:ERROR: )?(?:failed to (?:build|solve)\b|invalid from flag|pull access|Head "|Get "|unauthorized: |denied: )`)
	// ownerlessImage matches the errors for a name without an owner. Such an image is public, so its name is misspelt.
	ownerlessImage = regexp.MustCompile(`docker\.io/library/|pull access denied for [^/ ]+,`)
)

// deniedPull returns the line of a failed build in which a registry refuses an image, or "" if the build failed for another reason.
func deniedPull(detail string) string {
	for _, line := range slices.Backward(strings.Split(detail, "\n")) {
		switch {
		case stepFailure.MatchString(line), ownerlessImage.MatchString(line):
			return ""
		case pullFailure.MatchString(line) && accessDenied.MatchString(line):
			return line
		}
	}
	return ""
}
