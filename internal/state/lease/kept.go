package lease

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
)

// keptMark separates a lease's owner from the reason for keeping it. Other implementations read both as the owner's name.
const keptMark = "; kept after its run: "

// stateMark matches the end of that reason if it identifies an unsaved state. It is no field, because the Python implementation
// rejects an unknown field in a lease.
var stateMark = regexp.MustCompile(`; state sha256:([0-9a-f]{64}) of workspace (\S+)$`)

// Keep marks the caller's lease as kept for an operator after the run ends, and records the reason and the state, which may be the zero
// value. An earlier mark stays. It returns the marked lease, or nil if the lease is gone or belongs to another run.
func (s *Store) Keep(ctx context.Context, l *records.EffectLease, why string, state driver.UnsavedState) (*records.EffectLease, error) {
	var marked *records.EffectLease
	_, err := s.queue.Update(ctx, s.ref, func(current *gitstate.Snapshot) ([]push.Change, error) {
		marked = nil
		stored, err := Find(current, l.QualifiedName)
		if err != nil || stored == nil || stored.Token != l.Token {
			return nil, err
		}
		if _, _, kept := Kept(stored); kept {
			marked = stored
			return nil, nil
		}
		kept := *stored
		marked = &kept
		kept.Owner += keptMark + strings.Join(strings.Fields(why), " ")
		if state.Digest != "" {
			kept.Owner += "; state sha256:" + state.Digest + " of workspace " + state.Workspace
		}
		data, err := kept.Encode()
		if err != nil {
			return nil, err
		}
		change := removal("Keep effect lease for "+l.QualifiedName, l.QualifiedName)
		change.Edits = slices.DeleteFunc(change.Edits, func(e gitstate.Edit) bool { return e.Path == kept.Path() })
		change.Edits = append(change.Edits, gitstate.Edit{Path: kept.Path(), Content: data})
		return []push.Change{change}, nil
	})
	if err != nil {
		return nil, err
	}
	return marked, nil
}

// Kept returns the run that marked a lease with Keep, and its reason. ok is false for an unmarked lease.
func Kept(l *records.EffectLease) (run, why string, ok bool) {
	run, why, ok = strings.Cut(l.Owner, keptMark)
	return run, stateMark.ReplaceAllString(why, ""), ok
}

// UnsavedState returns the state that Keep has recorded. ok is false if the lease has none, like those of earlier releases.
func UnsavedState(l *records.EffectLease) (state driver.UnsavedState, ok bool) {
	_, why, _ := strings.Cut(l.Owner, keptMark)
	m := stateMark.FindStringSubmatch(why)
	if m == nil {
		return driver.UnsavedState{}, false
	}
	return driver.UnsavedState{Digest: m[1], Workspace: m[2]}, true
}
