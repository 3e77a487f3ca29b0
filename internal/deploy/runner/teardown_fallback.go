package runner

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A marked Unit is frozen, with the source revision that it is pinned to. When the tool cannot tear down with that source,
// because it never was valid or protects what it made, the Unit would stay for ever. So a teardown that failed is tried once
// more with the source as it is in the run's revision, if it differs: from the Unit's document where it is among those of the
// run, else at the same path. Where the state is stays as the frozen document and the pinned source say.

// destroyMended tries a failed teardown once more with the mended source, if there is one.
func (w *Session) destroyMended(ctx context.Context, t Task, result report.UnitResult,
	failure error) (report.UnitResult, *document.Node, error) {
	if again, ok := w.withFallback(ctx, t, &result, failure); ok {
		return w.destroy(ctx, again)
	}
	return result, nil, failure
}

// withFallback returns the task with its fallback source, if that is worth trying after a failure. If it would be unsafe,
// the reason is added to result.
func (w *Session) withFallback(ctx context.Context, t Task, result *report.UnitResult, failure error) (Task, bool) {
	if t.Mended == nil || result.Blocked || ctx.Err() != nil || effectUnknown(failure) {
		return t, false
	}
	newer, err := w.sourceID(ctx, t.Mended.Unit)
	if err != nil {
		return t, false // there is no fallback source
	}
	if pinned, err := w.sourceID(ctx, t.Unit.Unit); err == nil && pinned == newer {
		return t, false
	}
	if why := w.keptElsewhere(ctx, t); why != "" {
		result.Err += "\nThe source of " + report.Abbreviate(t.Mended.Source().Revision) + " was not tried: " + why
		return t, false
	}
	w.executor.Emit(report.TeardownRetried{Unit: t.Unit.Name, Pinned: t.Unit.Source().Revision, Fallback: t.Mended.Source().Revision})
	again := t
	again.Unit, again.Reason = t.Mended, "marked for deletion; with the mended source"
	return again, true
}

// sourceID identifies the content of a Unit's source directory and of its external inputs.
func (w *Session) sourceID(ctx context.Context, u *resource.Unit) (string, error) {
	src := u.Source()
	index, err := w.checkouts.Index(ctx, src.Revision)
	if err != nil {
		return "", err
	}
	if _, exists := index.Real(src.Path); !exists {
		return "", fs.ErrNotExist
	}
	extra, err := index.SelectExtra(src)
	if err != nil {
		return "", err
	}
	external, err := w.beside(ctx, u)
	return fmt.Sprint(index.ID(src.Path), external, extra), err
}

// keptElsewhere says why a newer source must not tear down: it keeps the state somewhere else, or there is no telling, so that
// it would find nothing to destroy and what is there would be lost. It is "" when both keep it in one place.
func (w *Session) keptElsewhere(ctx context.Context, t Task) string {
	analysis := w.executor.Drivers.Analyze(t.Unit.Kind, driver.Subject{Spec: t.Unit.Spec})
	if analysis.StateLocation == nil {
		return ""
	}
	var places [2]string
	for i, src := range []*resource.Source{t.Unit.Source(), t.Mended.Source()} {
		var err error
		places[i], err = w.stateLocation(ctx, analysis, src)
		if err != nil {
			return fmt.Sprintf("where the source of %s keeps its state cannot be read (%s)", report.Abbreviate(src.Revision), err)
		}
	}
	if places[0] != places[1] {
		return "it keeps its state elsewhere than the pinned source; put the backend block back as it was, and change it once the Unit is gone"
	}
	return ""
}

// stateLocation returns a string that is equal for sources that store a Unit's state in the same place.
func (w *Session) stateLocation(ctx context.Context, analysis driver.Analysis, src *resource.Source) (string, error) {
	files, err := w.filesAt(ctx, src)
	if err != nil {
		return "", err
	}
	index, err := w.checkouts.Index(ctx, src.Revision)
	if err != nil {
		return "", err
	}
	dir, _ := index.Real(path.Clean(src.Path))
	location := analysis.StateLocation(files)
	for _, name := range analysis.StateFiles {
		location += "\n" + index.ID(path.Join(dir, name))
	}
	return location, nil
}

// filesAt are the files directly in a source's directory, by name.
func (w *Session) filesAt(ctx context.Context, src *resource.Source) (map[string][]byte, error) {
	index, err := w.checkouts.Index(ctx, src.Revision)
	if err != nil {
		return nil, err
	}
	tree, dir := index.FileSystem(), path.Clean(src.Path)
	entries, err := tree.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	files := map[string][]byte{}
	for _, entry := range entries {
		if !entry.Type().IsRegular() {
			continue
		}
		if files[entry.Name()], err = tree.ReadFile(path.Join(dir, entry.Name())); err != nil {
			return nil, err
		}
	}
	return files, nil
}

// teardownRemedies lists the ways out of a failing teardown, starting with those that keep the resources.
func (e *Executor) teardownRemedies(s *environment.Scope, t Task) string {
	command := fmt.Sprintf("gitopsctr delete unit %s --environment %s", t.Unit.Name, s.Environment)
	lines := []string{
		"It stays marked for deletion, and every run retries.",
		"To keep the Unit, restore its document and run: " + command + " --cancel",
	}
	if t.Unit.Metadata.Owner == nil {
		lines = append(lines,
			"To stop managing its resources: "+command+" --keep-resources",
			"After removing them manually: "+command+" --uid "+t.Unit.Metadata.UID+" --torn-down-by-hand")
	}
	if src := t.Unit.Source(); src != nil && s.Configuration.ChangeGate != resource.PullRequestGate {
		lines = append(lines, fmt.Sprintf(
			"To destroy it, fix %s and run: gitopsctr converge --environment %s", src.Path, s.Environment))
	}
	return strings.Join(lines, "\n")
}
