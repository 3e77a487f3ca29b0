package terraform

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

const (
	privateFile = 0o600
	privateDir  = 0o700
)

// A session is one operation on one Unit. It checks and applies plans. Its files may hold secrets, so only their owner can read them.
type session struct {
	driver *Driver
	unit   driver.Unit
	spec   spec
	state  state // known after init
	warned warnings

	cli      *cli
	planner  *planner
	observer *observer
	release  func()
	// decrypted is removed by close.
	decrypted plaintexts
}

// open validates the Unit and initializes its working directory. The caller closes the session.
func (d *Driver) open(ctx context.Context, u driver.Unit) (_ *session, err error) {
	spec, err := parseSpec(u.Spec)
	if err != nil {
		return nil, err
	}
	c := &cli{options: &d.options, unit: u, spec: spec, env: spec.Terraform.withWorkspace(toolEnvironment(u.Env.Apply(d.options.Env)))}
	s := &session{driver: d, unit: u, spec: spec, cli: c, release: func() {}}
	if s.decrypted, err = decryptFiles(ctx, u, spec, false); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			s.decrypted.remove()
		}
	}()
	if err := s.prepare(ctx); err != nil {
		return nil, err
	}
	if dir, _ := driver.Lookup(c.env, "TF_DATA_DIR"); filepath.IsAbs(dir) {
		if err := d.dataDir.Acquire(ctx, 1); err != nil {
			return nil, &driver.Error{Op: c.tool.Name, Detail: "cancelled while waiting for the shared TF_DATA_DIR", Err: err}
		}
		s.release = func() { d.dataDir.Release(1) }
	}
	if err := s.init(ctx); err != nil {
		s.release()
		return nil, err
	}
	s.planner = &planner{cli: c, options: &d.options, unit: u, settings: spec.Terraform, warned: &s.warned,
		backend: s.state.backend, planFile: filepath.Join(u.TempDir, planName)}
	s.observer = &observer{cli: c, options: &d.options, names: spec.Terraform.Observe, sourcePath: spec.Source.Path, warned: &s.warned}
	return s, nil
}

// prepare chooses the tool, reads the module and writes the session's files.
func (s *session) prepare(ctx context.Context) error {
	tree := os.DirFS(s.unit.SourceDir)
	dir, err := realModulePath(s.unit.SourceDir, s.spec.Source.Path)
	s.cli.dir = filepath.Join(s.unit.SourceDir, dir)
	if info, statErr := os.Stat(s.cli.dir); err != nil || statErr != nil || !info.IsDir() {
		return specError("/source/path", fmt.Sprintf("the source has no directory %q", s.spec.Source.Path),
			"correct the path, or add the directory")
	}
	if problems := s.spec.Terraform.validate(tree, dir, true); len(problems) > 0 {
		return problems[0]
	}
	wanted, err := s.driver.tools.requested(s.spec.Terraform, tree, dir)
	if err != nil {
		return err
	}
	if s.cli.tool, err = s.driver.tools.find(ctx, s.cli.env, s.cli.dir, wanted); err != nil {
		return err
	}
	s.warned.add(wanted.warning, s.cli.tool.lockFileWarning(s.cli.dir))
	s.cli.readModule()
	s.cli.maskVariables()
	if err := errors.Join(s.cli.writeVariables(), clearReport(s.unit)); err != nil {
		return &driver.Error{Op: "prepare " + s.cli.tool.Name, Err: err}
	}
	return nil
}

// realModulePath returns source.path with symbolic links resolved, because the tool resolves ".." from there.
func realModulePath(checkout, sourcePath string) (string, error) {
	root, err := filepath.EvalSymlinks(checkout)
	if err != nil {
		return "", err
	}
	module, err := filepath.EvalSymlinks(filepath.Join(checkout, sourcePath))
	if err != nil {
		return "", err
	}
	relative, err := filepath.Rel(root, module)
	return filepath.ToSlash(relative), err
}

func (s *session) close() {
	s.planner.held.release()
	s.decrypted.remove()
	s.release()
}
