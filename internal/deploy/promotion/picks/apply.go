package picks

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// A Result is the outcome of Apply.
type Result struct {
	// Commit is the last pick, or the commit of the code if nothing was picked.
	Commit string
	// Waiting are the edits that belong to unreleased code. Conflicts are those that do not apply without an edit that was left out.
	Waiting, Conflicts []Edit
}

// Apply makes one pick on Code for each commit of some edits, in their order. It leaves out those that wait or do not apply.
func (b Branch) Apply(ctx context.Context, edits []Edit) (r Result, _ error) {
	tip, err := b.Store.SourceSnapshot(ctx, b.Code)
	if err != nil {
		return Result{}, err
	}
	var files []gitstate.PickedFile
	for i, e := range edits {
		if e.Waits() {
			r.Waiting = append(r.Waiting, e)
		} else if file, applies := e.onto(tip); !applies {
			r.Conflicts = append(r.Conflicts, e)
		} else {
			files = append(files, file)
			r.Waiting = slices.DeleteFunc(r.Waiting, func(earlier Edit) bool { return earlier.File == e.File && file.Patched == nil })
		}
		if endsCommit := i+1 == len(edits) || edits[i+1].after.Revision() != e.after.Revision(); !endsCommit {
			continue
		}
		if tip, err = b.Store.Committer.Pick(tip, e.after, files); err != nil {
			return Result{}, err
		}
		files = nil
	}
	r.Commit = tip.Revision()
	return r, nil
}

// onto returns the file that results from the edit at another commit. An encrypted file cannot be patched, because it has a checksum. So it
// is taken as a whole, or else a secret could not be rotated.
func (e Edit) onto(tip *gitstate.Snapshot) (_ gitstate.PickedFile, applies bool) {
	after := read(e.after, e.File)
	isExact := tip.SameFile(e.before, e.File) || tip.SameFile(e.after, e.File)
	if isExact || e.whole || driver.SopsFormatOf(e.File, []byte(after)) != "" {
		return gitstate.PickedFile{Path: e.File}, true
	}
	if e.after.BlobID(e.File) == "" || tip.BlobID(e.File) == "" {
		return gitstate.PickedFile{}, false
	}
	patched, applies := mergeSettings(read(tip, e.File), read(e.before, e.File), after)
	return gitstate.PickedFile{Path: e.File, Patched: []byte(patched)}, applies
}
