package inspect

import (
	"bytes"
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// ChangedLine returns a function that finds the first changed file and line in a Unit's source between the revisions before and now, so
// that a plan can point to it. The file is "" if the location is unknown, or if files were only removed. The function caches the
// revisions that it reads, and gives up on new ones after a few.
func (r *Reader) ChangedLine(s *environment.Scope) func(ctx context.Context, before, now string, u *resource.Unit) (file string, line int) {
	const most = 5 // limits the revisions that are read, because each may cost a fetch
	files, read := r.comparer().WithForeignSettings(), map[string]bool{}
	return func(ctx context.Context, before, now string, u *resource.Unit) (string, int) {
		if u.Source() == nil || (!read[before] && len(read) > most) {
			return "", 0
		}
		read[before], read[now] = true, true
		changed, _ := files.Changed(ctx, inputs.OfDesired(s.Environment, u), before, now) // none after an error
		for _, file := range changed {
			if content, err := r.content(ctx, now, file); err == nil {
				old, _ := r.content(ctx, before, file) // none for a new file
				return file, firstDifferentLine(old, content)
			}
		}
		return "", 0
	}
}

// SeveralInputsChanged returns a function that reports whether more than one input file of a Unit differs between two revisions. Unlike
// ChangedLine, it includes removed files. It returns true if a revision cannot be read.
func (r *Reader) SeveralInputsChanged(s *environment.Scope) func(ctx context.Context, before, now string, u *resource.Unit) bool {
	files := r.comparer().WithForeignSettings() // ChangedLine may have chosen one
	return func(ctx context.Context, before, now string, u *resource.Unit) bool {
		changed, err := files.Changed(ctx, inputs.OfDesired(s.Environment, u), before, now)
		return err != nil || len(changed) > 1
	}
}

func (r *Reader) content(ctx context.Context, revision, file string) ([]byte, error) {
	snapshot, err := r.Environments.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return nil, err
	}
	return snapshot.ReadFile(file)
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
