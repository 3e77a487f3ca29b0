package ociimages

import (
	"bytes"
	"context"
	"io"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/dockerfile"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// A session holds the Unit, its parsed spec and its registry logins for one operation. The builder, the publisher and the
// attester do their work within a session.
type session struct {
	driver   *Driver
	unit     driver.Unit
	spec     spec
	settings settings
	access   *registry.Session
	// warnings are those of its builds, for the result.
	warnings []string
}

func (d *Driver) open(u driver.Unit, spec spec) *session {
	return &session{driver: d, unit: u, spec: spec, access: d.registry.OpenFor(u, spec.Publish.Credentials)}
}

// env returns the environment of the Unit's tools.
func (s *session) env() []string { return s.unit.Env.Apply(s.driver.options.Env) }

// readSource reads the build settings into the session, and returns the notes and base images of unhashedInputs.
func (s *session) readSource() (notes []string, bases []dockerfile.Base, err error) {
	if s.spec.Build == nil {
		return nil, nil, nil
	}
	root, err := os.OpenRoot(s.unit.Checkout.Dir)
	if err != nil {
		return nil, nil, &driver.Error{Op: "open the source", Detail: err.Error(), Err: err}
	}
	defer func() { _ = root.Close() }()
	if s.settings, err = readSettings(root.FS(), path.Clean(s.spec.Build.Dockerfile)); err != nil {
		return nil, nil, err
	}
	s.settings = s.settings.with(&s.spec, s.unit.Secrets)
	notes, bases = unhashedInputs(s.spec.Source, s.spec.Build.files(), root.FS())
	return notes, bases, nil
}

// warn logs a warning and keeps it for the result, once.
func (s *session) warn(text string) {
	if text = s.access.Redact(text); !slices.Contains(s.warnings, text) {
		s.access.Log(driver.WarningPrefix + text)
		s.warnings = append(s.warnings, text)
	}
}

// command returns a command that runs a tool in the source directory, with its redacted output in the Unit's log.
func (s *session) command(name, tool string, args ...string) driver.Command {
	o := s.driver.options
	return driver.Command{
		Name: name, Path: tool, Args: args, Dir: s.unit.Checkout.Dir, Env: s.env(), Log: s.access.Secrets().Writer(s.unit.Log), Mask: o.Mask,
		Grace: o.Timeouts.Grace, Install: "install " + tool,
	}
}

// query runs a read-only docker command and returns its output. ok is false if the command fails.
func (s *session) query(ctx context.Context, args ...string) (answer string, ok bool) {
	var out bytes.Buffer
	c := s.command("docker "+args[0], "docker", args...)
	c.Log = io.Discard
	c.Stdout = &out
	c.ReadOnly = true
	err := c.Run(ctx)
	return out.String(), err == nil
}

// temp returns the path of a file in the Unit's temporary directory.
func (s *session) temp(name string) string { return filepath.Join(s.unit.TempDir, name) }

// platform returns the option that selects the Unit's platform when an index is read from a registry. Of several platforms it
// selects the first.
func (s *session) platform() []remote.Option {
	if s.spec.Build == nil {
		return []remote.Option{remote.WithPlatform(v1.Platform{OS: "linux", Architecture: runtime.GOARCH})} // for a local cluster
	}
	first, _, _ := strings.Cut(s.spec.Build.Platform, ",")
	p, err := v1.ParsePlatform(first)
	if err != nil {
		return nil
	}
	return []remote.Option{remote.WithPlatform(*p)}
}
