package inspect

import (
	"bytes"
	"context"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// ChangedLine returns a function that finds the first changed file and line in a Unit's source between the revisions before and now, so
// that a plan can point to it. The file is "" if the location is unknown, or if files were only removed. The function caches the
// revisions that it reads, and gives up on new ones after a few.
func (r *Reader) ChangedLine(s *environment.Scope) func(ctx context.Context, before, now string, u *resource.Unit) (file string, line int) {
	const most = 5 // limits the revisions that are read, because each may cost a fetch
	files := sourceHistory{reader: r, scope: s}
	return func(ctx context.Context, before, now string, u *resource.Unit) (string, int) {
		if _, known := files.indexes[before]; !known && len(files.indexes) > most {
			return "", 0
		}
		old := files.inputs(ctx, before, u)
		new := files.inputs(ctx, now, u)
		if old == nil || new == nil {
			return "", 0
		}
		for _, change := range compareInputs(old, new) {
			kind, path, _ := strings.Cut(change, "\t")
			if kind == "D" {
				continue
			}
			return path, firstDifferentLine(r.content(ctx, before, old[path].Blob), r.content(ctx, now, new[path].Blob))
		}
		return "", 0
	}
}

// SeveralInputsChanged returns a function that reports whether more than one input file of a Unit differs between two revisions. Unlike
// ChangedLine, it includes removed files and external inputs, such as a shared module. It returns true if a revision cannot be read.
func (r *Reader) SeveralInputsChanged(s *environment.Scope) func(ctx context.Context, before, now string, u *resource.Unit) bool {
	files := inputs.NewComparer(r.Environments, ownership.NewAnalyzer(r.Environments, r.Runner.Drivers), r.Runner.Drivers).
		WithForeignSettings() // ChangedLine may have chosen one
	return func(ctx context.Context, before, now string, u *resource.Unit) bool {
		changed, err := files.Changed(ctx, inputs.OfDesired(s.Environment, u), before, now)
		return err != nil || len(changed) > 1
	}
}

// content reads a blob of a revision. It returns nil if that fails, because the line number is only a hint.
func (r *Reader) content(ctx context.Context, revision, blob string) []byte {
	if blob == "" {
		return nil
	}
	snapshot, err := r.Environments.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return nil
	}
	data, err := snapshot.ReadBlob(blob)
	if err != nil {
		return nil
	}
	return data
}

// firstDifferentLine returns the 1-based number of the first line of new that differs from old, or 1 if none does.
func firstDifferentLine(old, new []byte) int {
	before := bytes.SplitAfter(old, []byte("\n"))
	now := bytes.SplitAfter(new, []byte("\n"))
	for i, line := range now {
		if i >= len(before) || !bytes.Equal(before[i], line) {
			if len(line) == 0 { // after the last line break there is no line
				return max(1, i)
			}
			return i + 1
		}
	}
	return 1
}
