package ociimages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// runBuild runs a build command with the Unit's secrets.
func (b *builder) runBuild(ctx context.Context, c driver.Command) error {
	c.Env = slices.Concat(c.Env, b.settings.variables())
	if _, chosen := driver.Lookup(c.Env, "DOCKER_BUILDKIT"); !chosen && len(b.settings.Secrets) > 0 {
		c.Env = append(c.Env, "DOCKER_BUILDKIT=1") // before Docker 23, the default builder has no secrets
	}
	err := c.Run(ctx)
	if failure, ok := errors.AsType[*driver.Error](err); ok {
		failure.Detail = b.access.Redact(failure.Detail)
	}
	return err
}

// missingFile matches the builders' errors for a COPY source that is not in the build context.
var missingFile = regexp.MustCompile(`excluded by \.dockerignore: stat ([^:\s]+): file does not exist|"(/[^"]+)": not found`)

var (
	// stepFailure matches the builders' errors for a RUN step.
	stepFailure = regexp.MustCompile(`did not complete successfully|returned a non-zero code|executor failed running`)
	// rateLimit matches a registry's error code for its rate limit. The response to a HEAD request has only the status.
	rateLimit = regexp.MustCompile(`\btoomanyrequests\b|\b429 Too Many Requests\b`)
)

// explainBuild adds remedies to common Docker failures.
func (b *builder) explainBuild(err error) error {
	var failure *driver.Error
	if !errors.As(err, &failure) {
		return err
	}
	const (
		startEngine = "start the Docker engine, or give the job access to one (DOCKER_HOST, or /var/run/docker.sock mounted into the container)"
		openSocket  = "give this user access to the socket of the Docker engine"
	)
	for _, known := range []struct{ message, fix string }{
		{"Cannot connect to the Docker daemon", startEngine},
		{"failed to connect to the docker API", startEngine}, // since Docker 29
		{"permission denied while trying to connect to the Docker daemon", openSocket},
		{"permission denied while trying to connect to the docker API", openSocket}, // since Docker 29
		{"buildx component is missing or broken", "install docker buildx, or unset DOCKER_BUILDKIT"},
		{"error writing layer blob", "let the job write the cache of cacheTo; for a registry, add a docker login"},
		{"is too old. Minimum supported API version", "install a newer docker command: the engine does not talk to this one"},
		{"is too new. Maximum supported API version", "set DOCKER_API_VERSION to the version that the engine has"},
	} {
		if strings.Contains(failure.Detail, known.message) {
			failure.Fix = known.fix
		}
	}
	if rateLimit.MatchString(failure.Detail) && !stepFailure.MatchString(failure.Detail) {
		failure.Fix = "the registry limits pulls; add a docker login, or run again later. " +
			"On GitHub's runners, the host variant of the Action has their login to Docker Hub"
	}
	if fix := b.missingFileFix(failure.Detail); fix != "" {
		failure.Fix = fix
	}
	return err
}

// missingFileFix returns the remedy for a COPY source that was written relative to source.path or to the Dockerfile, although the
// build context is the repository root. It returns "" for any other failure.
func (b *builder) missingFileFix(detail string) (fix string) {
	missing := missingFile.FindStringSubmatch(detail)
	if missing == nil || b.spec.Build.Context != "" {
		return ""
	}
	name := strings.TrimPrefix(cmp.Or(missing[1], missing[2]), "/")
	for _, dir := range []string{b.spec.Source.Path, path.Dir(b.spec.Build.Dockerfile)} {
		if _, err := os.Stat(filepath.Join(b.unit.Checkout.Dir, dir, name)); err != nil || path.Clean(dir) == "." {
			continue
		}
		fix = fmt.Sprintf("the build context is the root of the repository: write %s in place of %s in %s, or set build.context: %s",
			path.Join(dir, name), name, b.spec.Build.Dockerfile, path.Clean(dir))
	}
	return fix
}
