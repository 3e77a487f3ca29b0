package origin

import (
	"cmp"
	"context"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// An Origin is the provenance of one Unit.
type Origin struct {
	// Document is the source commit from which a promotion took the Unit's documents, or "" if none has.
	Document string
	// Files is the commit of its source files, or "" without a source. For a waiting Unit, it is the commit that the Unit will get.
	Files string
	// Promotion identifies the state of the source environment that supplied its promoted values. Unproven describes the content
	// that the source environment has not deployed, or is "".
	Promotion resource.Promotion
	Unproven  string
}

// A History reads earlier commits of a desired branch.
type History interface {
	// Tree returns the files of a commit.
	Tree(ctx context.Context, revision string) (observed.Tree, error)
	IsAncestor(ctx context.Context, revision, of string) (bool, error)
	// DeriveReferences returns the references of a restored Unit without a record, from the documents that the restored commit was
	// built from. It returns nil if they cannot be found.
	DeriveReferences(ctx context.Context, state *observed.State, u *observed.Unit, restored string) references.Record
}

// A Reader reads origins for the successive states of one environment, and caches records between them. It is safe for
// concurrent use.
type Reader struct {
	History History
	// ByPromotion is set if the environment changes only by promotion.
	ByPromotion bool

	recorded   memo[references.Record]       // by the blobs of Unit and record
	derived    memo[references.Record]       // by Unit blob and restored commit
	promotions memo[*promotionrecord.Record] // by desired commit, or by the blob of the record
}

// A Set holds the origins of the Units of one state. It reads them on demand.
type Set struct {
	reader  *Reader
	desired *gitstate.Snapshot
	state   *observed.State
	holds   holds.List
}

// At returns the origins of the Units in a state. desired is the commit that the state was read from, and inForce are the holds
// that apply at it.
func (r *Reader) At(desired *gitstate.Snapshot, state *observed.State, inForce holds.List) Set {
	return Set{reader: r, desired: desired, state: state, holds: inForce}
}

// Of returns the origin of a Unit. It fails only if the record of promoted Units is invalid.
func (s Set) Of(unit string) (Origin, error) {
	promotions, err := s.promotions()
	if err != nil {
		return Origin{}, err
	}
	last := promotions.Unit(unit)
	o := Origin{Document: last.Promotion.SpecificationRevision, Files: last.Revision, Promotion: last.Promotion, Unproven: last.Unproven}
	if u := s.state.Unit(unit); u != nil {
		o.Files = cmp.Or(o.Files, u.SourceRevision())
	}
	return o, nil
}

// A memo caches values by key.
type memo[T any] struct {
	mu     sync.Mutex
	values map[string]T
}

func (m *memo[T]) get(key string) (value T, known bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	value, known = m.values[key]
	return value, known
}

// put stores a value and returns it.
func (m *memo[T]) put(key string, value T) T {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.values == nil {
		m.values = map[string]T{}
	}
	m.values[key] = value
	return value
}
