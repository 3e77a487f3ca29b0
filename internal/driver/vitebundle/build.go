package vitebundle

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/bundle"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// A session is one operation on one Unit.
type session struct {
	driver *Driver
	unit   driver.Unit
	spec   spec
	access *registry.Session
	// replaces is the bundle that a new build takes the tag from, "" for none.
	replaces string
}

func (d *Driver) open(u driver.Unit, spec spec) *session {
	return &session{driver: d, unit: u, spec: spec, access: d.registry.WithEnv(u.Env).Open(spec.Publish.Credentials.ECR())}
}

// logf logs one line.
func (s *session) logf(format string, args ...any) {
	_, _ = fmt.Fprintln(s.unit.Log, s.access.Redact(fmt.Sprintf(format, args...))) // a transcript that is full must not stop the work
}

// transcribe logs a string and returns it.
func (s *session) transcribe(text string) string {
	for line := range strings.Lines(text) {
		s.logf("%s", strings.TrimSuffix(line, "\n"))
	}
	return s.access.Redact(text)
}

// lookup logs in and returns the digest of the Unit's tag, or "".
func (s *session) lookup(ctx context.Context) (digest string, err error) {
	r := s.spec.Repository
	if failed := s.access.LogIn(ctx, []registry.Repository{r}, func(line string) { s.logf("%s", line) }); failed[r.Text] != nil {
		return "", failed[r.Text]
	}
	if digest, err = s.access.Head(ctx, r, s.spec.Tag); err != nil {
		return "", err
	}
	found := digest
	if found == "" {
		found = "absent"
	}
	s.logf("LOOKUP  %s: %s", r.Tagged(s.spec.Tag), found)
	return digest, nil
}

// publish tags the recorded bundle again, or builds and pushes one, and returns its digest. If another run pushes first, its bundle
// wins.
func (s *session) publish(ctx context.Context) (digest string, err error) {
	if !s.unit.Rebuild {
		if again, err := s.tagRecorded(ctx); err != nil || again {
			return s.recorded(), err
		}
	}
	archive, err := s.build(ctx)
	if err != nil {
		return "", err
	}
	made, err := bundle.New(archive, bundle.Origin{Revision: s.spec.Source.Revision, InputHash: s.spec.Source.InputHash})
	if err != nil {
		return "", &driver.Error{Op: "pack the bundle", Detail: err.Error(), Err: err}
	}
	r := s.spec.Repository
	name := r.Tagged(s.spec.Tag)
	if digest, err = s.access.Head(ctx, r, s.spec.Tag); err != nil {
		return "", err
	}
	if digest != "" && !s.unit.Rebuild {
		s.logf("ADOPT   another run published %s meanwhile", r.At(digest))
		return digest, s.checkRecorded(digest)
	}
	if err := s.checkRebuilt(made.Digest()); err != nil {
		return "", err
	}
	if err := s.keepReplaced(ctx, made.Digest()); err != nil {
		return "", err
	}
	s.logf("PUSH    %s", name)
	if s.driver.options.Attestations.Signs() { // sign before tagging
		if err := made.Push(ctx, s.access, r, ""); err != nil {
			return "", err
		}
		if err := s.sign(ctx, made.Digest(), true); err != nil {
			return "", err
		}
	}
	if err := made.Push(ctx, s.access, r, s.spec.Tag); err != nil {
		return "", err
	}
	switch digest, err = s.access.Head(ctx, r, s.spec.Tag); {
	case err != nil:
		return "", err
	case digest == "":
		return "", &driver.Error{Op: "push " + name, Detail: "the registry took the bundle, but does not have the tag",
			Fix: "check the registry's log and tag rules, then run again"}
	case digest != made.Digest():
		return "", &driver.Error{Op: "push " + name,
			Detail: fmt.Sprintf("%s was pushed, but the tag is %s now, so another push overwrote the bundle", made.Digest(), digest),
			Fix:    "run again to use the current bundle"}
	}
	s.logf("PUSHED  %s", r.At(digest))
	return digest, nil
}

// build builds the frontend and returns the file of its archive. It publishes nothing.
func (s *session) build(ctx context.Context) (archive string, err error) {
	source, err := os.OpenRoot(s.unit.SourceDir)
	if err != nil {
		return "", &driver.Error{Op: "open the source", Detail: err.Error(), Err: err}
	}
	defer func() { _ = source.Close() }()
	project, err := source.OpenRoot(filepath.Clean(s.spec.Source.Path))
	if err != nil {
		return "", driver.Invalid("/source/path", fmt.Sprintf("the source has no directory %q", s.spec.Source.Path),
			"give the directory of package.json, relative to the root of the repository")
	}
	defer func() { _ = project.Close() }()
	if _, err := project.Stat("package-lock.json"); err != nil {
		return "", noLockFile(s.spec.Source.Path)
	}
	if err := s.checkNode(ctx); err != nil {
		return "", err
	}
	s.logf("BUILD   %s with npm", s.spec.Source.Path)
	for _, args := range [][]string{{"ci"}, {"run", "build"}} {
		if err := s.command("npm "+strings.Join(args, " "), "npm", args...).Run(ctx); err != nil {
			return "", err
		}
	}
	return s.pack(ctx, project)
}

var nodeVersion = regexp.MustCompile(`^v24\.[0-9]+\.[0-9]+$`)

func (s *session) checkNode(ctx context.Context) error {
	var out bytes.Buffer
	c := s.command("node --version", "node", "--version")
	c.Stdout, c.Log, c.ReadOnly = &out, io.Discard, true
	if err := c.Run(ctx); err != nil {
		return err
	}
	if version := strings.TrimSpace(out.String()); !nodeVersion.MatchString(version) {
		return &driver.Error{
			Op: "check Node.js", Detail: fmt.Sprintf("node in PATH is %q, but the Unit is built with Node.js %s", version,
				nodeMajor), Pointer: "/build/nodeVersion",
			Fix: installNode,
		}
	}
	return nil
}

const installNode = "put Node.js 24 and npm on PATH, for example with actions/setup-node (node-version: 24) before the gitopsctr command"

// command runs Node.js or npm. Vite puts VITE_* variables into the bundle, so only those that the Unit declares are passed.
func (s *session) command(name, tool string, args ...string) driver.Command {
	o := s.driver.options
	var env []string
	for _, entry := range o.Env {
		if !strings.HasPrefix(entry, "VITE_") {
			env = append(env, entry)
		}
	}
	return driver.Command{
		Name: name, Path: tool, Args: args, Dir: filepath.Join(s.unit.SourceDir, s.spec.Source.Path), Env: s.unit.Env.Apply(env),
		Log: s.access.Secrets().Writer(s.unit.Log), Mask: o.Mask, Grace: o.Timeouts.Grace, Install: installNode,
	}
}

// pack writes the archive of dist/.
func (s *session) pack(ctx context.Context, project *os.Root) (string, error) {
	info, err := project.Lstat("dist")
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return "", &driver.Error{Op: "pack the bundle", Detail: "npm run build made no dist",
			Fix: "make the build script of package.json run vite build, with the default build.outDir"}
	case err == nil && !info.IsDir():
		return "", &driver.Error{Op: "pack the bundle", Detail: "dist is not a directory",
			Fix: "make the build script create a directory, without links"}
	}
	dist, err := project.OpenRoot("dist")
	if err != nil {
		return "", &driver.Error{Op: "pack the bundle", Detail: err.Error(), Err: err}
	}
	defer func() { _ = dist.Close() }()
	if err := checkCiphertext(dist.FS()); err != nil {
		return "", err
	}
	path := filepath.Join(s.unit.TempDir, bundle.ArchiveName)
	f, err := os.OpenFile(path, os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	if err != nil {
		return "", &driver.Error{Op: "pack the bundle", Detail: err.Error(), Err: err}
	}
	err = bundle.Pack(ctx, f, dist)
	if err = errors.Join(err, f.Close()); err != nil {
		return "", &driver.Error{Op: "pack the bundle", Detail: "dist: " + err.Error(), Err: err}
	}
	if info, err := os.Stat(path); err == nil {
		s.logf("PACKED  dist, %d bytes compressed", info.Size())
	}
	return path, nil
}
