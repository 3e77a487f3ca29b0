package runner

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// checkout returns a private copy of the whole repository at the Unit's source revision.
func (w *Session) checkout(ctx context.Context, d driver.Driver, src *resource.Source) (dir string, release func(), err error) {
	if d.Capabilities().BuildContext {
		return w.checkouts.BuildContext(ctx, src.Revision)
	}
	return w.checkouts.Private(ctx, src.Revision, src.Path)
}

// prepareSource makes the checkout in u.SourceDir ready for the driver.
func (w *Session) prepareSource(ctx context.Context, t Task, u *driver.Unit) error {
	src := t.Unit.Source()
	index, err := w.checkouts.Index(ctx, src.Revision)
	if err != nil {
		return err
	}
	u.Unlike = index.Unlike
	u.ExternalInputs = func(ctx context.Context) (string, error) { return w.beside(ctx, t.Unit.Unit) }
	if err := w.prepare(ctx, *u, src); err != nil {
		return err
	}
	if t.Unit.Metadata.Deletion != nil {
		return nil // a teardown destroys everything anyway
	}
	return w.checkUntracked(ctx, *u, index)
}

// prepare runs the commands of spec.prepare in the Unit's checkout, under the same rules as a driver's tools.
func (w *Session) prepare(ctx context.Context, u driver.Unit, src *resource.Source) error {
	scripts := resource.SettingsOf(u.Spec).Prepare
	for i, script := range scripts {
		command := driver.Command{
			Name: fmt.Sprintf("prepare command %d of %d", i+1, len(scripts)),
			Path: "sh", Args: []string{"-e", "-c", script}, Install: "spec.prepare needs a POSIX shell in PATH",
			Dir: filepath.Join(u.SourceDir, filepath.FromSlash(src.Path)), Env: u.Env.Apply(w.executor.Env),
			Log: u.Log, Mask: w.executor.Masker, ReadOnly: true,
		}
		_, _ = fmt.Fprintln(u.Log, "RUN     "+command.Name)
		if err := command.Run(ctx); err != nil {
			return err
		}
	}
	return nil
}
