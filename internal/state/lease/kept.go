package lease

import (
	"context"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// keptMark parts the owner of a lease from the reason why the lease stays after its run. Owners are for people (chapter D, 6.2),
// so that other implementations take it as part of the name.
const keptMark = "; kept after its run: "

// Keep says in a lease that the caller holds why it stays when the caller is gone: something has to be done first by a person.
func (s *Store) Keep(ctx context.Context, l *resource.EffectLease, why string) error {
	_, err := s.git.Publisher.Update(ctx, s.ref, func(current *gitstate.Snapshot) ([]gitstate.Change, error) {
		held, err := Find(current, l.QualifiedName)
		if err != nil || held == nil || held.Token != l.Token {
			return nil, err
		}
		if _, _, kept := Kept(held); kept {
			return nil, nil
		}
		kept := *held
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

// Kept tells which run kept a lease for people, and why; false for any other lease.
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
