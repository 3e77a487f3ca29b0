package releasenotes

import (
	"bytes"
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/state/difference"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A SourceChange has the changed input files of a Unit, and their first changed line. File is "" if that is unknown, or if files were only
// removed.
type SourceChange struct {
	Files difference.Files
	File  string
	Line  int
}

// ChangedLine returns a function that finds the SourceChange of a Unit between the revisions before and now, so that a plan can point to
// it. The function caches the revisions that it reads, and gives up on new ones after a few.
func (r *Describer) ChangedLine(s *environment.Scope) func(ctx context.Context, before, now string, u *resource.Unit) SourceChange {
	const most = 5 // limits the revisions that are read, because each may cost a fetch
	files, read := r.Comparer(), map[string]bool{}
	return func(ctx context.Context, before, now string, u *resource.Unit) SourceChange {
		if u.Source() == nil || (!read[before] && len(read) > most) {
			return SourceChange{}
		}
		read[before], read[now] = true, true
		unit := inputs.OfDesired(s.Environment, u)
		changed := files.Difference(ctx, unit, before, now)
		if changed.Compared && len(changed.All) == 0 { // it runs for a foreign setting, unless its result is carried
			changed = files.WithForeignSettings().Difference(ctx, unit, before, now)
			changed.Foreign = true
		}
		for _, file := range changed.All {
			if content, err := r.content(ctx, now, file); err == nil {
				old, _ := r.content(ctx, before, file) // none for a new file
				return SourceChange{Files: changed, File: file, Line: firstDifferentLine(old, content)}
			}
		}
		return SourceChange{Files: changed}
	}
}

func (r *Describer) content(ctx context.Context, revision, file string) ([]byte, error) {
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
