package lease

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
)

// A MismatchError refuses to remove a lease with a different UID or token.
type MismatchError struct {
	Ref   string
	Lease *records.EffectLease // the stored lease
	What  string               // "UID" or "token"
}

func (e *MismatchError) Error() string {
	return fmt.Sprintf("the lease of Unit %s on %s is another one: its %s differs (it belongs to %s)", e.Lease.QualifiedName,
		e.Ref, e.What, e.Lease.Owner)
}

// Release removes the caller's lease. A missing lease is not an error.
func (s *Store) Release(ctx context.Context, l *records.EffectLease) error {
	_, err := s.queue.UpdateReading(ctx, s.ref, nil, s.Releasing(l).Build)
	return err
}

// Releasing returns the change that Release would push, so that the caller can send it with the push of another branch.
func (s *Store) Releasing(l *records.EffectLease) *push.Extra {
	return &push.Extra{Ref: s.ref, Build: func(current *gitstate.Snapshot, _ map[string]*gitstate.Snapshot) ([]push.Change, error) {
		return s.remove(current, "Release effect lease for "+l.QualifiedName, l.QualifiedName, l.UID, l.Token)
	}}
}

// Recover removes an abandoned lease if the UID and token match. It returns the new commit, or "" if there was no lease.
func (s *Store) Recover(ctx context.Context, unit, uid, token string) (revision string, err error) {
	result, err := s.queue.Update(ctx, s.ref, func(current *gitstate.Snapshot) ([]push.Change, error) {
		return s.remove(current, "Recover abandoned effect lease for "+unit, unit, uid, token)
	})
	if err != nil || len(result.Commits) == 0 {
		return "", err
	}
	return result.Commits[len(result.Commits)-1], nil
}

// remove returns the commit that removes a Unit's lease, or none if there is no lease. It refuses another UID or token.
func (s *Store) remove(current *gitstate.Snapshot, message, unit, uid, token string) ([]push.Change, error) {
	stored, err := Find(current, unit)
	switch {
	case err != nil:
		return nil, fmt.Errorf("read %s: %w", s.ref, err)
	case stored == nil:
		return nil, nil
	case stored.UID != uid:
		return nil, &MismatchError{s.ref, stored, "UID"}
	case stored.Token != token:
		return nil, &MismatchError{s.ref, stored, "token"}
	}
	return []push.Change{removal(message, unit)}, nil
}
