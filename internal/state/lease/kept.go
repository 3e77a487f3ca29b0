package lease

import (
	"context"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// keptMark separates a lease's owner from the reason for keeping it. Other implementations read both as the owner's name.
const keptMark = "; kept after its run: "

// Keep marks the caller's lease as kept for an operator after the run ends, and records the reason. It does nothing if the lease
// is gone, belongs to another run or is already marked.
func (s *Store) Keep(ctx context.Context, l *resource.EffectLease, why string) error {
	_, err := s.git.Publisher.Update(ctx, s.ref, func(current *gitstate.Snapshot) ([]gitstate.Change, error) {
		stored, err := Find(current, l.QualifiedName)
		if err != nil || stored == nil || stored.Token != l.Token {
			return nil, err
		}
		if _, _, kept := Kept(stored); kept {
			return nil, nil
		}
		kept := *stored
		kept.Owner += keptMark + strings.Join(strings.Fields(why), " ")
		data, err := kept.Encode()
		if err != nil {
			return nil, err
		}
		change := removal("Keep effect lease for "+l.QualifiedName, l.QualifiedName)
		change.Edits = withoutPath(change.Edits, kept.Path())
		change.Edits = append(change.Edits, gitstate.Edit{Path: kept.Path(), Content: data})
		return []gitstate.Change{change}, nil
	})
	return err
}

// Kept returns the run that marked a lease with Keep, and its reason. ok is false for an unmarked lease.
func Kept(l *resource.EffectLease) (run, why string, ok bool) { return strings.Cut(l.Owner, keptMark) }

func withoutPath(edits []gitstate.Edit, path string) []gitstate.Edit {
	var out []gitstate.Edit
	for _, e := range edits {
		if e.Path != path {
			out = append(out, e)
		}
	}
	return out
}
