package observed

import (
	"errors"
	"fmt"
	"io/fs"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
)

// Attempt returns the record of a Unit's driver runs since its last success, or nil if there were none. A run that failed or was
// killed may have changed the infrastructure, so the record can overrule the Receipt. A teardown that changed nothing stops counting when
// its deletion is cancelled, because no later run may come to remove the record.
func (s *State) Attempt(name string) (*records.Attempt, error) {
	attempt, err := ReadAttempt(s.Observed.Tree, name)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", s.Observed.Ref, err)
	}
	if s.isOfCancelledDeletion(name, attempt) && !attempt.Invalidates() {
		return nil, nil
	}
	return attempt, nil
}

// isOfCancelledDeletion reports whether an attempt, which may be nil, is the teardown of a Unit that is no longer marked for deletion.
func (s *State) isOfCancelledDeletion(name string, attempt *records.Attempt) bool {
	if attempt == nil || attempt.Operation != records.AttemptTeardown {
		return false
	}
	u := s.Unit(name)
	return u != nil && u.Metadata.Deletion == nil
}

// ReadAttempt is State.Attempt for a tree of the observed branch.
func ReadAttempt(tree Tree, name string) (*records.Attempt, error) {
	path := records.AttemptPath(name)
	data, err := tree.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return records.DecodeAttempt(path, data)
}

// Deployed reports whether the desired document with the given blob ID is live: the Unit's Receipt is for that document,
// and no later run may have changed the infrastructure.
func (s *State) Deployed(name, blob string) (bool, error) {
	receipt, err := s.Receipt(name)
	if err != nil || receipt == nil || receipt.UnitBlob != blob {
		return false, err
	}
	attempt, err := s.Attempt(name)
	if err != nil {
		return false, err
	}
	return !attempt.Invalidates(), nil
}

// Untouched reports whether no run has changed a Unit's infrastructure: under neither its name nor a former one does it have a Receipt,
// or an attempt that may have changed anything. A record that cannot be read counts as a change.
func (s *State) Untouched(name string) bool {
	for _, recorded := range append([]string{name}, s.FormerNames(name)...) {
		attempt, err := s.Attempt(recorded)
		if err != nil || attempt.Invalidates() || s.receipts[recorded] != nil {
			return false
		}
	}
	return true
}
