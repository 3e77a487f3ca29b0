// Package lease stores effect leases, which give one run the exclusive right to change a Unit's infrastructure. A lease is a document on
// its own branch, created by compare-and-swap. It never expires, so the lease of a killed run stays until it is recovered. Callers decide
// when to take and release leases.
package lease

import (
	"context"
	"crypto/rand"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/push"
)

// storeMark is the content of the file that identifies a lease branch.
const storeMark = "branch\n"

// A Store is the lease branch of one environment.
type Store struct {
	git   *gitstate.Store
	queue *push.Queue
	ref   string
	owner string
}

// New returns the store on branch ref, which must not be the desired or observed branch. owner is a formatted Owner.
func New(git *gitstate.Store, queue *push.Queue, ref string, refs resource.Refs, owner string) (*Store, error) {
	// On these branches, taking a lease would move the head that the run expects to stay unchanged.
	roles := map[string]string{refs.Desired: "desired", refs.Observed: "observed"}
	if role := roles[ref]; role != "" {
		return nil, fmt.Errorf("the lease branch %s is also the %s branch of the environment; name another branch in spec.effectLease.store.branch.ref of the Project, "+
			"for example gitopsctr/leases/{environment}", ref, role)
	}
	return &Store{git: git, queue: queue, ref: ref, owner: owner}, nil
}

// Ref returns the short name of the lease branch.
func (s *Store) Ref() string { return s.ref }

// A Claim is a request for a lease.
type Claim struct {
	// Unit is the Unit's qualified name. UID distinguishes it from earlier Units of that name.
	Unit, UID string
	// DesiredRevision is the commit of the desired branch that the run works on; Snapshot is the Unit there.
	DesiredRevision string
	Snapshot        *records.LeaseSnapshot
	// Resume takes over an existing lease with the same UID and snapshot. Set it only for a teardown whose evidence shows that the
	// driver has finished.
	Resume bool
	// Ended, if set, reports whether the run behind an existing lease has ended. Such a lease is replaced.
	Ended func(*records.EffectLease) (bool, error)
	// Extra, if set, is a change to another branch that may be sent in the push that creates the lease.
	Extra *push.Extra
}

// A LockedError reports that another run holds the Unit's lease.
type LockedError struct{ Lease *records.EffectLease }

func (e *LockedError) Error() string {
	return fmt.Sprintf("Unit %s is leased by %s", e.Lease.QualifiedName, e.Lease.Owner)
}

// Acquire creates the lease or returns a *LockedError. Concurrent claims are pushed together. After any other error the lease may exist, so
// call Release.
func (s *Store) Acquire(ctx context.Context, c Claim) (*records.EffectLease, error) {
	token := newToken()
	fresh := &records.EffectLease{
		Name: resource.LocalName(c.Unit), QualifiedName: c.Unit, UID: c.UID, Token: token, Owner: s.owner,
		DesiredRevision: c.DesiredRevision, Snapshot: c.Snapshot,
	}
	data, err := fresh.Encode()
	if err != nil {
		return nil, err
	}
	acquired := fresh
	_, err = s.queue.UpdateWith(ctx, s.ref, nil, c.Extra, func(current *gitstate.Snapshot, _ map[string]*gitstate.Snapshot) ([]push.Change, error) {
		acquired = fresh
		existing, err := Find(current, c.Unit)
		if err != nil {
			return nil, fmt.Errorf("read %s: %w", s.ref, err)
		}
		var changes []push.Change
		switch {
		case existing == nil:
		case existing.Token == token: // an earlier push succeeded, but its response was lost
			return nil, nil
		case c.resumes(existing):
			acquired = existing
			return nil, nil
		default:
			ended, err := c.ended(existing)
			if err != nil {
				return nil, err
			}
			if !ended {
				return nil, &LockedError{existing}
			}
			changes = append(changes, removal("Release effect lease for "+c.Unit, c.Unit))
		}
		return append(changes, push.Change{
			Message: fmt.Sprintf("Acquire effect lease for %s (%s)", c.Unit, token),
			Edits:   []gitstate.Edit{mark(), {Path: fresh.Path(), Content: data}},
		}), nil
	})
	if err != nil {
		return fresh, err
	}
	return acquired, nil
}

// resumes reports whether the claim takes over an existing lease of the same Unit incarnation and snapshot.
func (c Claim) resumes(existing *records.EffectLease) bool {
	if !c.Resume || existing.UID != c.UID {
		return false
	}
	return existing.Snapshot != nil && *existing.Snapshot == *c.Snapshot
}

// ended reports whether the run that took an existing lease is known to have ended.
func (c Claim) ended(existing *records.EffectLease) (bool, error) {
	if c.Ended == nil {
		return false, nil
	}
	return c.Ended(existing)
}

// newToken returns "lease-" followed by the SHA-256 of 32 random bytes.
func newToken() string {
	var seed [32]byte
	_, _ = rand.Read(seed[:]) // never fails
	return "lease-" + document.SHA256Hex(seed[:])
}

// mark returns the edit that writes the file which identifies a lease branch.
func mark() gitstate.Edit {
	return gitstate.Edit{Path: resource.LeaseStorePath, Content: []byte(storeMark)}
}

// removal returns a commit that removes a Unit's lease file in every format.
func removal(message, unit string) push.Change {
	c := push.Change{Message: message, Edits: []gitstate.Edit{mark()}}
	for _, path := range resource.Representations(resource.LeasesPath + "/" + unit) {
		c.Edits = append(c.Edits, gitstate.Edit{Path: path, Delete: true})
	}
	return c
}
