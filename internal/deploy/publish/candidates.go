package publish

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A CandidateStatus is a candidate's relation to its desired branch.
type CandidateStatus string

// The standings.
const (
	Open     CandidateStatus = "open"     // based on the head, so it can be merged
	Outdated CandidateStatus = "outdated" // the branch has moved on, so it has to be proposed again
	Merged   CandidateStatus = "merged"
)

// A Candidate is a proposed change on a branch of its own.
type Candidate struct {
	Ref, Revision, Subject string
	Commit                 *gitstate.Snapshot
	Standing               CandidateStatus
	// Approved is the merge that approved this candidate's chain, or "".
	Approved string
	// Units are those whose documents it changes, sorted.
	Units []string
	// undelivered are those of them whose proposed documents the desired branch lacks.
	undelivered []string
}

// Candidates returns an environment's candidates, sorted by branch. It misses branches named by --candidate-ref or by a pattern without
// {id}.
func Candidates(ctx context.Context, store *gitstate.Store, s *environment.Scope, desired *gitstate.Snapshot) ([]Candidate, error) {
	named, err := candidateNames(s)
	if named == nil || err != nil || desired.Revision() == "" {
		return nil, err
	}
	heads, err := store.Remote.Branches(ctx, "")
	if err != nil {
		return nil, err
	}
	var out []Candidate
	for ref, revision := range heads {
		if !named.MatchString(ref) {
			continue
		}
		at, err := store.SourceSnapshot(ctx, revision)
		if err != nil {
			return nil, err
		}
		c := Candidate{Ref: ref, Revision: revision, Subject: at.Subject(), Commit: at, Approved: Parse(at.Message()).Approved}
		parents := at.Parents()
		if len(parents) != 1 {
			continue // not a candidate
		}
		c.Standing = Open
		if parents[0] != desired.Revision() {
			ours, err := store.History.IsAncestor(ctx, parents[0], desired.Revision())
			if err != nil {
				return nil, err
			}
			if !ours {
				continue // another environment's
			}
			merged, err := store.History.IsAncestor(ctx, revision, desired.Revision())
			if err != nil {
				return nil, err
			}
			c.Standing = Outdated
			if merged || at.TreeID() == desired.TreeID() { // a squash merge has the candidate's tree
				c.Standing = Merged
			}
		}
		base, err := store.SourceSnapshot(ctx, parents[0])
		if err != nil {
			return nil, err
		}
		c.Units = observed.ChangedUnits(base, at)
		differing := observed.ChangedUnits(desired, at)
		c.undelivered = slices.DeleteFunc(slices.Clone(c.Units), func(name string) bool { return !slices.Contains(differing, name) })
		out = append(out, c)
	}
	slices.SortFunc(out, func(a, b Candidate) int { return strings.Compare(a.Ref, b.Ref) })
	return out, nil
}

// OpenCandidates returns those of the Candidates of a view that can be merged.
func OpenCandidates(ctx context.Context, store *gitstate.Store, view *environment.View) ([]Candidate, error) {
	all, err := Candidates(ctx, store, view.Scope, view.Desired)
	return slices.DeleteFunc(all, func(c Candidate) bool { return c.Standing != Open }), err
}

// candidateNames returns the pattern of generated candidate branches, or nil if their names contain no ID.
func candidateNames(s *environment.Scope) (*regexp.Regexp, error) {
	const operation, id = "gitopsctroperation", "000000000000"
	ref, err := s.Project.CandidateRef(s.Configuration, resource.RefOverrides{}, operation, id)
	if err != nil || !strings.Contains(ref, id) {
		return nil, err
	}
	pattern := strings.ReplaceAll(regexp.QuoteMeta(ref), id, "[0-9a-f]{12}(-[0-9]+)?") // see proposalRefs
	return regexp.Compile("^" + strings.ReplaceAll(pattern, operation, "[a-z-]+") + "$")
}

var objectNames = regexp.MustCompile(`\b[0-9a-f]{12,64}\b`)

// topic returns the candidate's subject without commit and candidate IDs. It is equal for repeated proposals of one change.
func (c Candidate) topic() string { return objectNames.ReplaceAllString(c.Subject, "") }

// covers reports whether c has the topic of other and changes all its Units, of which there must be at least one.
func (c Candidate) covers(other Candidate) bool {
	if c.topic() != other.topic() || len(other.Units) == 0 {
		return false
	}
	return !slices.ContainsFunc(other.Units, func(name string) bool { return !slices.Contains(c.Units, name) })
}

// obsolete reports whether Tidy deletes the branch of c, which is one of all.
func (p *Publisher) obsolete(c Candidate, all []Candidate) bool {
	switch c.Standing {
	case Open:
		return slices.ContainsFunc(all, func(other Candidate) bool {
			return other.Ref == p.proposed && other.Ref != c.Ref && other.covers(c)
		})
	case Outdated:
		return p.proposedAgain(c, all)
	default:
		return true
	}
}

// proposedAgain reports whether open candidates with the topic of an outdated one have taken its place. Each of its Units must be in one of
// them, or have nothing left to propose. Deleting the branch would otherwise close the only pull request for another team's change.
func (p *Publisher) proposedAgain(outdated Candidate, all []Candidate) bool {
	hasSuccessor := false
	remaining := slices.Clone(outdated.undelivered)
	for _, other := range all {
		if other.Standing != Open || other.topic() != outdated.topic() {
			continue
		}
		hasSuccessor = true
		remaining = slices.DeleteFunc(remaining, func(name string) bool { return slices.Contains(other.Units, name) })
		if other.Ref == p.proposed && p.considered != nil {
			remaining = slices.DeleteFunc(remaining, p.considered)
		}
	}
	return hasSuccessor && len(remaining) == 0
}

// Tidy deletes candidate branches that were merged, are outdated and proposed again, or are covered by this run's proposal. A branch
// that moved meanwhile is kept.
func (p *Publisher) Tidy(ctx context.Context, view *environment.View) error {
	if !view.Gated() {
		return nil
	}
	if err := view.Rules.CheckWritable(); err != nil {
		return err
	}
	if p.CheckMerged(ctx, view) != nil {
		return nil // keep the candidates for the operator who investigates
	}
	all, err := Candidates(ctx, p.Environments.Store, view.Scope, view.Desired)
	if err != nil {
		return err
	}
	for _, c := range all {
		if !p.obsolete(c, all) {
			continue
		}
		err := p.Environments.Store.Publisher.Push(ctx, []gitstate.RefUpdate{{Ref: c.Ref, Expected: c.Revision}})
		var push *transport.PushError
		if errors.As(err, &push) && push.Kind == transport.Moved {
			continue
		}
		if err != nil {
			return fmt.Errorf("remove the candidate branch %s: %w", c.Ref, err)
		}
		why := p.proposed + " supersedes it"
		switch c.Standing {
		case Merged:
			why = "it is merged"
		case Outdated:
			why = "it was proposed again on the current state"
		}
		p.Emit(report.Notef("REMOVED", "%s, as %s", c.Ref, why))
	}
	return nil
}
