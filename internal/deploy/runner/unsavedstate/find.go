package unsavedstate

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/forge"
)

const (
	// keptDir is the directory below StateDir that holds unsaved states.
	keptDir = "recovery"
	// artifactPrefix begins the names under which workflows upload that directory.
	artifactPrefix = "gitopsctr-recovery"
)

// ErrNotFound reports that neither this machine nor the failed run has an unsaved state.
var ErrNotFound = errors.New("the state that the failed run recorded was not found")

// Find returns the content of the unsaved state with a digest, from this machine or else from an artifact of the workflow run that
// saved it. run is "" if that was no workflow. Any job can write an artifact, so the digest alone selects the file.
func (b *Blocks) Find(ctx context.Context, run, digest string) ([]byte, error) {
	if b.StateDir != "" {
		if content := findIn(os.DirFS(filepath.Join(b.StateDir, keptDir)), digest); content != nil {
			return content, nil
		}
	}
	artifacts, err := b.Uploads(ctx, run)
	if err != nil {
		return nil, err
	}
	var failures []error
	for _, artifact := range artifacts {
		files, err := artifact.Download(ctx)
		if err != nil { // another artifact may have the state
			failures = append(failures, fmt.Errorf("%s: %w", artifact.Name, err))
			continue
		}
		if content := findIn(files, digest); content != nil {
			return content, nil
		}
	}
	if len(failures) > 0 {
		return nil, errors.Join(failures...)
	}
	return nil, fmt.Errorf("%w on this machine, or in an artifact %s-… of that run\n"+
		"The artifact may have expired, or the failed job was re-run. A public repository uploads none.\n"+
		"GitHub Enterprise Server lists it only once the run has ended, and Gitea only if upload-artifact@v4 uploaded it",
		ErrNotFound, artifactPrefix)
}

// Uploads returns the artifacts of a workflow run that may have unsaved states, without downloading them. There are none outside a workflow.
func (b *Blocks) Uploads(ctx context.Context, run string) ([]forge.Artifact, error) {
	if run == "" || b.Artifacts == nil {
		return nil, nil
	}
	id, err := strconv.ParseInt(run, 10, 64)
	if err != nil {
		return nil, fmt.Errorf("the Unit's lease names the workflow run %q, which is not a number", run)
	}
	all, err := b.Artifacts(ctx, id)
	switch {
	case errors.Is(err, forge.ErrNotFound): // the run was deleted
		return nil, nil
	case errors.Is(err, forge.ErrForbidden):
		return nil, fmt.Errorf("%w; give the job the permission actions: read", err)
	}
	return slices.DeleteFunc(all, func(a forge.Artifact) bool { return !strings.HasPrefix(a.Name, artifactPrefix) }), err
}

// findIn returns the content of the unsaved state with a digest, or nil.
func findIn(files fs.FS, digest string) (found []byte) {
	// The callback skips unreadable entries, so the walk returns no error.
	_ = fs.WalkDir(files, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() || !strings.HasSuffix(entry.Name(), unsavedState) {
			return nil
		}
		if content, err := fs.ReadFile(files, path); err == nil && document.SHA256Hex(content) == digest {
			found = content
			return fs.SkipAll
		}
		return nil
	})
	return found
}
