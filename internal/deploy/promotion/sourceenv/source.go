// Package sourceenv reads the inputs of a promotion: the pinned, clean state of another environment, and the promotion recorded on a
// desired branch. It publishes nothing and checks no permissions.
package sourceenv

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Reader reads the sources of promotions.
type Reader struct {
	Store *gitstate.Store
	Emit  func(report.Event)
}

// A Source is the state of another environment that a promotion takes values from, pinned to one commit of each of its refs.
type Source struct {
	Environment       *resource.Environment
	Refs              resource.Refs
	Desired, Observed *gitstate.Snapshot // Observed is empty if the branch does not exist
	// Head is the desired ref's present commit; the pinned one may be older.
	Head string
	// Needed are the Units that must be clean; nil for all.
	Needed []string
	// EvidenceBranch is a branch that requires reconciled Units although Environment does not, or "".
	EvidenceBranch string
}

// Needing returns the source of a promotion for which only some Units must be clean, or all if units is nil.
func (s *Source) Needing(units []string) *Source {
	next := *s
	next.Needed = units
	return &next
}

// WithEvidenceOf returns the source with an EvidenceBranch.
func (s *Source) WithEvidenceOf(branch string) *Source {
	next := *s
	next.EvidenceBranch = branch
	return &next
}

// An UncleanError refuses to promote from a state that is not proven to work.
type UncleanError struct {
	Environment, Revision string
	// Units are the statuses of the Units that are not clean.
	Units []observed.Status
	// Searched is set if the whole observed history was searched.
	Searched bool
	// Proven is set if the target has the policy promote: proven, which changes the remedy in the message.
	Proven bool
}

func (e *UncleanError) Error() string { return e.Explain().String() }

// Explain implements report.Explainer.
func (e *UncleanError) Explain() *report.Explanation {
	return e.explain(func(u observed.Status) string { return strings.ToLower(string(u.Condition)) + ": " + u.Reason.String() })
}

// Brief implements report.BriefError.
func (e *UncleanError) Brief() string {
	return e.explain(func(u observed.Status) string {
		if u.Reason.WaitsForReceipt() {
			return u.Reason.Plain(nil)
		}
		return strings.ToLower(string(u.Condition)) + ": " + u.Reason.Quoted()
	}).String()
}

func (e *UncleanError) explain(describe func(observed.Status) string) *report.Explanation {
	parts := make([]string, len(e.Units))
	for i, u := range e.Units {
		parts[i] = u.Unit + " (" + describe(u) + ")"
	}
	x := report.Explain("environment `%s` is not `clean` at `%s`", e.Environment, report.Abbreviate(e.Revision)).Quoting(strings.Join(parts, ", "))
	switch {
	case e.Searched:
		return x.Advising("no commit of its history proves that this state worked; choose a revision that was deployed as a whole")
	case e.Proven:
		return x.Advising("run `converge` for `%s` first, promote other services with %s, or promote an earlier state with %s",
			e.Environment, report.Option("service"), report.Option("release"))
	}
	return x.Advising("run `converge` for `%s` first, or set `policy.promote: proven` in the target and promote an earlier state with %s",
		e.Environment, report.Option("release")).Hinting("without that policy, the flag still ships the files of HEAD")
}

// Pin reads the source at a desired commit, "" for the head, and at its observed head.
func (r Reader) Pin(ctx context.Context, from *environment.Scope, revision string) (*Source, error) {
	refs := from.Refs
	s := &Source{Environment: from.Configuration, Refs: refs}
	heads, err := r.Store.Remote.Fetch(ctx, refs.Desired, refs.Observed)
	if err != nil {
		return nil, err
	}
	if s.Desired = heads[refs.Desired]; s.Desired == nil {
		return nil, noDesiredState(from)
	}
	s.Observed = cmp.Or(heads[refs.Observed], gitstate.EmptySnapshot())
	s.Head = s.Desired.Revision()
	if revision != "" {
		full, err := r.Store.ResolveIn(ctx, s.Head, revision)
		if err != nil {
			return nil, fmt.Errorf("source desired revision: %w; choose a pushed tag or commit that %s ran, or a commit of %s",
				err, from.Environment, refs.Desired)
		}
		if full != s.Head {
			if s.Desired, err = r.Store.SourceSnapshot(ctx, full); err != nil {
				return nil, err
			}
		}
	}
	return s, nil
}

// Prove returns an *UncleanError unless the needed Units are clean in the source, which means that they are deployed as desired.
//
// The present Receipts may be too new for an older desired commit. If s is pinned to one, Prove therefore also searches the observed
// history, and sets s.Observed to the newest commit at which the Units were clean.
func (r Reader) Prove(ctx context.Context, repository *environment.Repository, from *environment.Scope, s *Source) error {
	cache := observed.NewCache()
	state, err := s.load(cache)
	if err != nil {
		return err
	}
	if s.Desired.Revision() == s.Head {
		if state, err = repository.CheckInputs(ctx, from, state, s.Desired); err != nil {
			return err
		}
	}
	units, err := s.unclean(state)
	if err != nil || len(units) == 0 {
		return err
	}
	unclean := &UncleanError{Environment: from.Environment, Revision: s.Desired.Revision(), Units: units}
	if s.Desired.Revision() == s.Head || s.Observed.Revision() == "" {
		return unclean
	}
	var obstacles []string // they may include Units that are being deleted
	for _, status := range units {
		obstacles = append(obstacles, status.Unit)
	}
	proof, err := history.New(r.Store, state, cache).Prove(ctx, state.Desired, append(obstacles, s.needed(state)...), s.evidence())
	if err != nil {
		return err
	}
	if proof.Commit == nil {
		unclean.Searched = true
		return unclean
	}
	s.Observed = proof.Commit
	r.Emit(report.Notef("OBSERVED", "%s was clean at %s of %s",
		report.Abbreviate(s.Desired.Revision()), report.Abbreviate(s.Observed.Revision()), s.Refs.Observed).AsDetail())
	return nil
}

// CheckClean returns an *UncleanError unless the needed Units are clean at the pinned observed commit.
func (s *Source) CheckClean() error {
	state, err := s.State()
	if err != nil {
		return err
	}
	units, err := s.unclean(state)
	for _, name := range s.needed(state) {
		if changed := state.RerunDue(name); changed != "" {
			units = append(units, observed.Status{Unit: changed, Condition: observed.Ready, Reason: reason.NotTested.About(name)})
		}
	}
	if err != nil || len(units) == 0 {
		return err
	}
	return &UncleanError{Environment: s.Environment.Name, Revision: s.Desired.Revision(), Units: units}
}

// State returns the pinned state.
func (s *Source) State() (*observed.State, error) { return s.load(observed.NewCache()) }

// needed returns the names of the Units that must be clean.
func (s *Source) needed(state *observed.State) []string {
	if s.Needed == nil {
		return state.Names()
	}
	return s.Needed
}

// load is State with a given cache.
func (s *Source) load(cache *observed.Cache) (*observed.State, error) {
	return observed.Load(
		observed.PlaneOf(s.Refs.Desired, s.Desired),
		observed.PlaneOf(s.Refs.Observed, s.Observed), cache)
}

// unclean returns the statuses that prevent a promotion from a state.
func (s *Source) unclean(state *observed.State) ([]observed.Status, error) {
	if len(state.Names()) == 0 {
		return nil, fmt.Errorf("environment %s has no Units at %s, so there is nothing to promote; apply its Units first",
			s.Environment.Name, report.Abbreviate(s.Desired.Revision()))
	}
	if err := state.CheckResolved(); err != nil {
		return nil, err
	}
	statuses, err := state.Statuses(s.needed(state))
	if err != nil {
		return nil, err
	}
	for i, u := range statuses {
		if u.Condition == observed.Materialized && s.EvidenceBranch != "" {
			statuses[i].Reason = reason.List{{Kind: reason.InsufficientEvidence, Causes: u.Reason, Ref: s.EvidenceBranch}}
		}
	}
	return slices.DeleteFunc(statuses, func(u observed.Status) bool { return s.evidence().Accepts(u) || !Concerns(s.Needed, u.Unit) }), nil
}

// Concerns reports whether a Unit's status matters to a promotion: the Unit is needed, or belongs to the same Stack as a needed one. A
// Unit that is being deleted from another service therefore does not stop the promotion.
func Concerns(needed []string, unit string) bool {
	owner := resource.StackOf(unit)
	return needed == nil || slices.ContainsFunc(needed, func(name string) bool {
		return name == unit || (owner != "" && resource.StackOf(name) == owner)
	})
}

// evidence returns the minimum evidence in force.
func (s *Source) evidence() history.Evidence {
	if s.Environment.MinimumEvidence == resource.MaterializedEvidence && s.EvidenceBranch == "" {
		return history.CleanOrPublished
	}
	return history.Clean
}

var immutableImage = regexp.MustCompile(`@sha256:[0-9a-f]{64}$`)

// Images returns the immutable image references in the source's direct Units, sorted.
func (s *Source) Images() ([]string, error) {
	var out []string
	for _, f := range s.Desired.Files(resource.UnitsPath) {
		if name, ok := resource.QualifiedNameOf(f.Path, resource.UnitsPath); !ok || resource.StackOf(name) != "" {
			continue
		}
		n, err := document.Read(s.Desired, f.Path, document.DecodeLenient)
		if err != nil {
			return nil, err
		}
		n = n.WithAt("/spec", resource.WithWholeImages(n.Get("spec")))
		out = append(out, slices.DeleteFunc(n.Texts(), func(text string) bool { return !immutableImage.MatchString(text) })...)
	}
	slices.Sort(out)
	return slices.Compact(out), nil
}

// noDesiredState returns the error for a source without a release. It offers the operation that gives it one.
func noDesiredState(from *environment.Scope) error {
	first := remedy.Converging(from.Environment).To(remedy.Update)
	if sources := from.Configuration.AllowedSources; len(sources) > 0 {
		first.Operation, first.Converges = remedy.Promote, true
		if len(sources) > 1 {
			first.Source = sources[0]
		}
	}
	return report.Explain("environment `%s` has no desired state to promote: the branch `%s` does not exist", from.Environment, from.Refs.Desired).
		Offering(first).Err()
}
