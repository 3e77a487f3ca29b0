package ociimages

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// runBuild runs a build. Its error starts with the first error line, because the last lines are often only consequences.
func (s *session) runBuild(ctx context.Context, c driver.Command) error {
	first := &firstError{to: c.Log}
	c.Log, c.Env = first, slices.Concat(c.Env, s.settings.variables())
	if _, chosen := driver.Lookup(c.Env, "DOCKER_BUILDKIT"); !chosen && len(s.settings.Secrets) > 0 {
		c.Env = append(c.Env, "DOCKER_BUILDKIT=1") // before Docker 23, the default builder has no secrets
	}
	err := c.Run(ctx)
	var e *driver.Error
	if errors.As(err, &e) && first.line != "" && !strings.Contains(e.Detail, first.line) {
		e.Detail = s.redact(first.line) + "\n" + e.Detail
	}
	return err
}

// A firstError forwards a log and keeps its first error line.
type firstError struct {
	to   io.Writer
	line string
}

var errorLine = regexp.MustCompile(`(?i)(^|[^a-z0-9-])(error|fatal|panic|undefined reference|cannot find|no such file)(:|!|\[|\s|$)`)

func (f *firstError) Write(p []byte) (int, error) {
	if f.line == "" && errorLine.Match(p) {
		f.line = string(bytes.TrimSpace(p))
	}
	return f.to.Write(p)
}

// missingFile matches the builders' errors for a COPY source that is not in the build context.
var missingFile = regexp.MustCompile(`excluded by \.dockerignore: stat ([^:\s]+): file does not exist|"(/[^"]+)": not found`)

// explainBuild adds remedies to common Docker failures.
func (s *session) explainBuild(err error) error {
	var e *driver.Error
	if !errors.As(err, &e) {
		return err
	}
	for _, known := range []struct{ said, fix string }{
		{"Cannot connect to the Docker daemon",
			"start the Docker engine, or give the job access to one (DOCKER_HOST, or /var/run/docker.sock mounted into the container)"},
		{"permission denied while trying to connect to the Docker daemon", "give this user access to the socket of the Docker engine"},
		{"buildx component is missing or broken", "install docker buildx, or unset DOCKER_BUILDKIT"},
		{"is too old. Minimum supported API version", "install a newer docker command: the engine does not talk to this one"},
		{"is too new. Maximum supported API version", "set DOCKER_API_VERSION to the version that the engine has"},
	} {
		if strings.Contains(e.Detail, known.said) {
			e.Fix = known.fix
		}
	}
	if missing := missingFile.FindStringSubmatch(e.Detail); missing != nil && s.spec.Build.Context == "" {
		name := strings.TrimPrefix(cmp.Or(missing[1], missing[2]), "/")
		for _, dir := range []string{s.spec.Source.Path, path.Dir(s.spec.Build.Dockerfile)} {
			if _, err := os.Stat(filepath.Join(s.unit.SourceDir, dir, name)); err == nil && path.Clean(dir) != "." {
				e.Fix = fmt.Sprintf("the build context is the root of the repository: write %s in place of %s in %s, or set build.context: %s",
					path.Join(dir, name), name, s.spec.Build.Dockerfile, path.Clean(dir))
			}
		}
	}
	return err
}
