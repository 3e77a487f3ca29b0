package terraform

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

const (
	privateFile = 0o600
	privateDir  = 0o700
)

// A session is one operation on one Unit. Its files may hold secrets, so only their owner can read them.
type session struct {
	driver *Driver
	unit   driver.Unit
	spec   spec
	tool   tool
	dir    string // the root module, where the tool runs
	env    []string

	module   *config.Module
	features config.Features
	state    state // known after init

	// varFiles are in order of increasing precedence.
	varFiles []string
	// earlyVariables reports that the tool evaluates variables in every command, as OpenTofu does since 1.8.
	earlyVariables bool

	planFile string
	warned   warnings
	// held is the output of the last plan, withheld until its secrets are known.
	held    *heldText
	release func()
}

// open validates the Unit and initializes its working directory. The caller closes the session.
func (d *Driver) open(ctx context.Context, u driver.Unit) (*session, error) {
	spec, err := parseSpec(u.Spec)
	if err != nil {
		return nil, err
	}
	s := &session{
		driver: d, unit: u, spec: spec, dir: filepath.Join(u.SourceDir, spec.Path),
		env:      spec.withWorkspace(toolEnvironment(u.Env.Apply(d.options.Env))),
		planFile: filepath.Join(u.TempDir, planName), release: func() {},
	}
	if err := s.prepare(ctx); err != nil {
		return nil, err
	}
	if dir, _ := driver.Lookup(s.env, "TF_DATA_DIR"); filepath.IsAbs(dir) {
		if err := d.dataDir.Acquire(ctx, 1); err != nil {
			return nil, &driver.Error{Op: s.tool.Name, Detail: "cancelled while waiting for the shared TF_DATA_DIR", Err: err}
		}
		s.release = func() { d.dataDir.Release(1) }
	}
	if err := s.init(ctx); err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

// prepare chooses the tool, reads the module and writes the session's files.
func (s *session) prepare(ctx context.Context) error {
	tree := workingDirectory{os.DirFS(s.unit.SourceDir)}
	dir, err := s.realModulePath()
	if info, statErr := os.Stat(s.dir); err != nil || statErr != nil || !info.IsDir() {
		return invalid("/source/path", fmt.Sprintf("the source has no directory %q", s.spec.Path),
			"correct the path, or add the directory")
	}
	if problems := s.spec.check(tree, dir, true); len(problems) > 0 {
		return problems[0]
	}
	s.dir = filepath.Join(s.unit.SourceDir, dir)
	wanted, err := s.driver.tools.requested(s.spec.settings, tree, dir)
	if err != nil {
		return err
	}
	if s.tool, err = s.driver.tools.find(ctx, s.env, s.dir, wanted); err != nil {
		return err
	}
	for _, text := range []string{wanted.warning, s.tool.lockFileWarning(s.dir)} {
		if text != "" {
			s.warned.add(text)
		}
	}
	s.module = s.driver.modules.Module(tree, dir, s.tool.product == OpenTofu)
	s.hideVariables()
	if err := errors.Join(s.writeVariables(), s.clearReport()); err != nil {
		return &driver.Error{Op: "prepare " + s.tool.Name, Err: err}
	}
	return nil
}

// realModulePath returns source.path with symbolic links resolved, because the tool resolves ".." from there.
func (s *session) realModulePath() (string, error) {
	root, err := filepath.EvalSymlinks(s.unit.SourceDir)
	if err != nil {
		return "", err
	}
	module, err := filepath.EvalSymlinks(s.dir)
	if err != nil {
		return "", err
	}
	relative, err := filepath.Rel(root, module)
	return filepath.ToSlash(relative), err
}

func (s *session) close() {
	s.held.release()
	s.release()
}

// note adds a line of the driver's own to the Unit's log.
func (s *session) note(text string) { _, _ = fmt.Fprintln(s.unit.Log, text) }
