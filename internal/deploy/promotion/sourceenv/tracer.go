package sourceenv

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
	"github.com/gitopsctr/gitopsctr/internal/state/trailers"
)

// An EnvironmentState is an environment at one desired commit, without its Receipts. The promotions of its Units lead to earlier ones.
type EnvironmentState struct {
	Environment string
	Desired     *gitstate.Snapshot
	State       *observed.State
	promotions  *promotionrecord.Record
}

// documentsOf returns the source commit that a Unit's documents come from, or "". After a proven promotion, the record of promoted Units
// has it. Without that record, an apply may have followed the last promotion, so the Source-Revision trailer of the desired commit takes
// precedence.
func (s *EnvironmentState) documentsOf(unit string) string {
	last := s.promotions.Unit(unit).Promotion.SpecificationRevision
	if origin.RecordsAt(s.Desired).Proven() {
		return last
	}
	return cmp.Or(trailers.Source(s.Desired.Message()), last)
}

// A Tracer follows promotions back to their sources, and reads each desired commit once. It is not safe for concurrent use.
type Tracer struct {
	reader Reader
	states map[string]*EnvironmentState // by desired commit; nil for a lapsed one
	cache  *observed.Cache
}

// NewTracer returns a Tracer.
func (r Reader) NewTracer() *Tracer {
	return &Tracer{reader: r, states: map[string]*EnvironmentState{}, cache: observed.NewCache()}
}

// At returns an environment at a desired commit.
func (t *Tracer) At(environment string, desired *gitstate.Snapshot) (*EnvironmentState, error) {
	if s := t.states[desired.Revision()]; s != nil {
		return s, nil
	}
	state, err := observed.Load(observed.PlaneOf("", desired), observed.PlaneOf("", nil), t.cache)
	if err != nil {
		return nil, err
	}
	state.Environment = environment
	promotions, err := new(origin.Reader).At(desired, state, nil).Promotions()
	if err != nil {
		return nil, err
	}
	s := &EnvironmentState{Environment: environment, Desired: desired, State: state, promotions: promotions}
	t.states[desired.Revision()] = s
	return s, nil
}

// PromotionOf returns the last promotion of a Unit, or the zero value.
func (s *EnvironmentState) PromotionOf(unit string) resource.Promotion {
	return s.promotions.Unit(unit).Promotion
}

// RevisionOf returns the commit of the files that a Unit was given, even if it still waits for them, or "".
func (s *EnvironmentState) RevisionOf(unit string) string {
	revision := s.promotions.Unit(unit).Revision
	if u := s.State.Unit(unit); revision == "" && u != nil {
		return u.SourceRevision()
	}
	return revision
}

// SourceOf returns the EnvironmentState that a promotion was made from. It returns nil if p is the zero value or has lapsed (see Reader.Open).
func (t *Tracer) SourceOf(ctx context.Context, p resource.Promotion) (*EnvironmentState, error) {
	if p.DesiredRevision == "" {
		return nil, nil
	}
	if s, known := t.states[p.DesiredRevision]; known {
		return s, nil
	}
	p.ObservedRevision = "" // an EnvironmentState has no Receipts, so their history need not be fetched
	opened, err := t.reader.Open(ctx, &p)
	if err != nil {
		return nil, err
	}
	if opened.Lapsed != "" {
		t.states[p.DesiredRevision] = nil
		return nil, nil
	}
	desired, err := t.reader.Store.SourceSnapshot(ctx, p.DesiredRevision)
	if err != nil {
		return nil, err
	}
	return t.At(p.Environment, desired)
}

// AppliedFrom returns the source commit whose documents gave a Unit of s its present spec, or "" if that is not recorded.
func (t *Tracer) AppliedFrom(ctx context.Context, s *EnvironmentState, unit string) (string, error) {
	u := s.State.Unit(unit)
	if u == nil || origin.RecordsAt(s.Desired).Proven() {
		return s.promotions.Unit(unit).Promotion.SpecificationRevision, nil
	}
	revision := s.Desired.Revision()
	err := t.reader.Store.History.Log(ctx, revision, func(c gitstate.LogEntry) (bool, error) {
		if slices.Contains(c.Paths, u.Path) {
			return false, nil
		}
		revision = c.Parent
		return true, nil
	})
	if err != nil {
		return "", err
	}
	at, err := t.reader.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return "", err
	}
	return trailers.Source(at.Message()), nil
}
