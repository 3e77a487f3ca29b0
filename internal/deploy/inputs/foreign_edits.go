package inputs

import (
	"context"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// ForeignEdits finds the edits that need no run of a Unit, because they change only its foreign settings. It is safe for concurrent use.
//
// A wrong answer would leave a change undeployed, so it asks for more than a Comparer does: the Unit's driver must rule out
// that the tool reads the file. The answer depends only on the two commits and the recorded reads, so a plan and its deployment agree.
type ForeignEdits struct {
	mu    sync.Mutex
	files *Comparer
}

// NewForeignEdits returns the ForeignEdits of a repository. It takes over the Comparer.
func NewForeignEdits(files *Comparer) *ForeignEdits {
	return &ForeignEdits{files: files.WithForeignSettings().WithDocuments()}
}

// Only reports whether the inputs of a Unit differ between two commits, and do so only in foreign settings. It returns false if a commit
// cannot be read.
func (f *ForeignEdits) Only(ctx context.Context, u Unit, from, to string) bool {
	// A prepare command may read any file.
	if u.Spec.Has("prepare") || u.analyze(f.files.drivers, nil).Ignores == nil {
		return false
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	changed, err := f.files.Changed(ctx, u, from, to)
	if err != nil || len(changed) == 0 {
		return false
	}
	var remaining [2][]source.Input
	for i, revision := range []string{to, from} {
		var unread bool
		if remaining[i], unread = f.inputsWithout(ctx, u, revision, changed); !unread {
			return false
		}
	}
	return slices.Equal(remaining[0], remaining[1]) && f.allNamed(ctx, u, changed, from, to)
}

// inputsWithout returns the files of a Unit's input hash at a commit, apart from some. unread is false if the Unit may read one of those.
func (f *ForeignEdits) inputsWithout(ctx context.Context, u Unit, revision string, files []string) (_ []source.Input, unread bool) {
	tree, err := f.files.analyzer.Index(ctx, revision)
	if err != nil {
		return nil, false
	}
	selected, err := tree.Select(u.Source)
	if err != nil {
		return nil, false
	}
	ignores := u.analyze(f.files.drivers, tree.FileSystem()).Ignores
	for _, file := range files {
		isExtra := slices.ContainsFunc(selected, func(in source.Input) bool { return in.Extra && in.File.Path == file })
		if isExtra || ignores == nil || !ignores(file) || f.files.uses(u, tree, file) {
			return nil, false
		}
	}
	return slices.DeleteFunc(selected, func(in source.Input) bool { return slices.Contains(files, in.File.Path) }), true
}

// allNamed reports whether the documents of the commit to name each file as a setting. For a deleted file, those of from count.
func (f *ForeignEdits) allNamed(ctx context.Context, u Unit, files []string, from, to string) bool {
	tree, err := f.files.analyzer.Index(ctx, to)
	if err != nil {
		return false
	}
	for _, file := range files {
		revision := to
		if _, exists := tree.Real(file); !exists {
			revision = from
		}
		if !f.files.namedAt(ctx, revision)[settingOf(u, file)] {
			return false
		}
	}
	return true
}
