package engine

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// EnvironmentNames returns the environments of the checkout, sorted.
func (e *Engine) EnvironmentNames() ([]string, error) {
	p, err := environment.LoadProject(e.work)
	if err != nil {
		return nil, err
	}
	names, err := environment.Names(e.work, p)
	slices.Sort(names)
	return names, err
}

// AbandonedEnvironments returns an error for each deployed environment whose document was removed.
func (e *Engine) AbandonedEnvironments(ctx context.Context) []error {
	return e.environments.Abandoned(ctx)
}

// HasDocuments reports whether the checkout has Units or Stacks of an environment.
func (e *Engine) HasDocuments(name string) bool {
	p, err := environment.LoadProject(e.work)
	if err != nil {
		return false // who needs the Project says so
	}
	return slices.ContainsFunc(authored.Collections(p.EnvironmentsPath, name), func(dir string) bool {
		files, err := authored.Documents(e.work, dir)
		return err != nil || len(files) > 0 // errors are reported when they are read
	})
}

// DefaultRevision returns the revision of a request that names none: HEAD, which has the sources as well. Files that HEAD does not
// have as they are in the worktree, and standard input, are read as they are: then it is "".
func (e *Engine) DefaultRevision(ctx context.Context, r ApplyRequest) string {
	if r.SourceRevision != "" {
		return r.SourceRevision
	}
	head, known := e.store.Known(ctx, "HEAD")
	if !known {
		return ""
	}
	committed := authored.Follow(head)
	for _, arg := range r.Files {
		absolute := arg
		if !filepath.IsAbs(arg) {
			absolute = filepath.Join(e.Directory, arg)
		}
		within, inside := authored.Within(e.root, absolute)
		if arg == "-" || !inside {
			return ""
		}
		listing, err := authored.List(e.work, within)
		if err != nil {
			return ""
		}
		for _, file := range listing.Documents {
			now, err := e.work.ReadFile(file)
			if err != nil {
				return ""
			}
			if blob := head.BlobID(file); blob != "" && document.BlobID(now) == blob {
				continue
			}
			if then, err := committed.ReadFile(file); err != nil || !authored.SameDocument(now, then) {
				return ""
			}
		}
	}
	return "HEAD"
}
