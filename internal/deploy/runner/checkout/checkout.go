// Package checkout prepares the source of a Unit for its driver, and compares sources across revisions.
package checkout

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Sources serves the driver calls of one run on one environment.
type Sources struct {
	*source.Checkouts
	Environment string
	Store       *gitstate.Store
	Drivers     driver.Registry
	// Root is the user's worktree, and Env the filtered environment of the job.
	Root   string
	Env    []string
	Masker *driver.Masker
	Emit   func(report.Event)
}

// Open returns a private copy of the whole repository at the Unit's source revision.
func (s *Sources) Open(ctx context.Context, d driver.Driver, src *resource.Source) (dir string, release func(), err error) {
	if d.Capabilities().BuildContext {
		return s.BuildContext(ctx, src.Revision)
	}
	return s.Private(ctx, src.Revision, src.Path)
}

// Prepare makes the checkout in u.SourceDir ready for the driver.
func (s *Sources) Prepare(ctx context.Context, unit *resource.Unit, u *driver.Unit) error {
	src := unit.Source()
	index, err := s.Index(ctx, src.Revision)
	if err != nil {
		return err
	}
	u.Unlike = index.Unlike
	u.ExternalInputs = func(ctx context.Context) (string, error) { return s.externalInputs(ctx, unit) }
	if err := s.runPrepare(ctx, *u, src); err != nil {
		return err
	}
	if unit.Metadata.Deletion != nil {
		return nil // a teardown destroys everything anyway
	}
	return s.checkUntracked(ctx, *u, index)
}

// runPrepare runs the commands of spec.prepare in the Unit's checkout, under the same rules as a driver's tools.
func (s *Sources) runPrepare(ctx context.Context, u driver.Unit, src *resource.Source) error {
	scripts := resource.SettingsOf(u.Spec).Prepare
	for i, script := range scripts {
		command := driver.Command{
			Name: fmt.Sprintf("prepare command %d of %d", i+1, len(scripts)),
			Path: "sh", Args: []string{"-e", "-c", script}, Install: "spec.prepare needs a POSIX shell in PATH",
			Dir: filepath.Join(u.SourceDir, filepath.FromSlash(src.Path)), Env: u.Env.Apply(s.Env),
			Log: u.Log, Mask: s.Masker, ReadOnly: true,
		}
		_, _ = fmt.Fprintln(u.Log, "RUN     "+command.Name)
		if err := command.Run(ctx); err != nil {
			return err
		}
	}
	return nil
}
