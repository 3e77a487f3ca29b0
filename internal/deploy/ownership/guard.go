package ownership

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Guard checks a driver's actual claim against the desired Units of all environments and the earlier Units of the run. It catches
// claims that static analysis cannot find.
type Guard struct {
	analyzer *Analyzer
	scope    *environment.Scope

	mu sync.Mutex
	// known holds the claims on the desired branches by key; nil until they are read.
	known map[string][]*Claimant
	// claimed maps the claims made in this run to their Units.
	claimed map[string]string
}

// NewGuard returns the Guard of one run on one environment.
func NewGuard(analyzer *Analyzer, s *environment.Scope) *Guard {
	return &Guard{analyzer: analyzer, scope: s, claimed: map[string]string{}}
}

// Check refuses a claim that another Unit has. A teardown reads the branches again, and ignores Units that are being deleted.
//
// present is the source tree of the Unit in dir. Units at other paths are analyzed in it too, to avoid reading their revisions.
// predecessors are the Unit's earlier names, which the branch still has during the plan of a rename. state is the one on which it runs.
func (g *Guard) Check(ctx context.Context, unit string, action report.Action, claim driver.Claim, present driver.Tree, dir string,
	predecessors []string, state *observed.State) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	teardown := action == report.Destroy
	if g.known == nil || teardown {
		if err := g.read(ctx, present, dir); err != nil {
			return fmt.Errorf("check the ownership of %s: %w", claim.Shown, err)
		}
	}
	me := &Claimant{Environment: g.scope.Environment, Unit: unit, Claim: claim}
	rivals, err := g.rivals(ctx, me, predecessors, teardown)
	if err != nil {
		return fmt.Errorf("check the ownership of %s: %w", claim.Shown, err)
	}
	other, err := Conflict(ctx, me, rivals)
	if err != nil {
		return err
	}
	if other != nil {
		return g.refusal(state, me, other, teardown)
	}
	if by := g.claimed[claim.Key]; by != "" && by != unit {
		return g.refusal(state, me, &Claimant{Environment: g.scope.Environment, Unit: by, Where: "which ran before in this run"}, teardown)
	}
	if !teardown {
		g.claimed[claim.Key] = unit
	}
	return nil
}

// rivals returns the Units that seem to have the same claim as me, without its predecessors. For a teardown, it omits the Units that are
// being deleted too, and adds those of the worktree's documents.
func (g *Guard) rivals(ctx context.Context, me *Claimant, predecessors []string, teardown bool) ([]*Claimant, error) {
	others := slices.DeleteFunc(slices.Clone(g.known[me.Claim.Key]), func(o *Claimant) bool {
		return o.Environment == me.Environment && slices.Contains(predecessors, o.Unit)
	})
	if !teardown {
		return others, nil
	}
	others = slices.DeleteFunc(others, func(o *Claimant) bool { return o.Deleting })
	authored, err := g.analyzer.authoredHere(ctx, g.scope)
	for _, o := range authored {
		if o.Claim.Key == me.Claim.Key {
			others = append(others, o)
		}
	}
	return others, err
}

// refusal returns the error for the Unit me, whose claim belongs to other.
func (g *Guard) refusal(state *observed.State, me, other *Claimant, teardown bool) error {
	e := &SharedError{Unit: me.Unit, Environment: me.Environment, Shown: me.Claim.Shown, Other: other.String(), advice: adviceFor(me, other.In(state))}
	if teardown {
		if i := slices.IndexFunc(g.known[me.Claim.Key], me.Same); i >= 0 {
			me = g.known[me.Claim.Key][i] // it has the UID and the deletion mark
		}
		e.advice = teardownAdvice(me.In(state), other)
	}
	return e
}

// read reads the claims on the desired refs of all environments, this one's included, in one fetch.
func (g *Guard) read(ctx context.Context, present driver.Tree, dir string) error {
	all, err := g.analyzer.InOtherEnvironments(ctx, g.scope, "", present, dir)
	if err != nil {
		return err
	}
	g.known = map[string][]*Claimant{}
	for _, c := range all {
		g.known[c.Claim.Key] = append(g.known[c.Claim.Key], c)
	}
	return nil
}
