package builder

import (
	"context"
	"errors"
	"runtime"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An ownershipCheck keeps two Units from managing the same thing, such as a Terraform state: each would destroy the other's
// resources. It compares the documents with the Units of all environments before anything is published. The driver checks again.
//
// A claim names such a thing. Drivers find claims by static analysis, and two claims can conflict only if they have the same key.
type ownershipCheck struct {
	reader    *Reader
	scope     *environment.Scope
	documents *Documents
	lastState *observed.State // the state of the last check that passed, or nil
	others    *otherClaims
}

// otherClaims caches the claims of other environments.
type otherClaims struct {
	claimants []*ownership.Claimant
	read      bool
}

// check refuses documents that claim the same thing as another Unit. It compares the declared Units with each other and with the desired
// Units of this environment. Only claims that are new are also compared with other environments, which are costly to read. It returns
// the lastState of the next check.
func (o ownershipCheck) check(ctx context.Context, view *environment.View, candidate *desired.Candidate,
	analyses map[string]driver.Analysis) (*observed.State, error) {
	if len(analyses) == 0 {
		return o.lastState, nil
	}
	if o.noNewClaims(view) {
		return view.State, nil
	}
	byKey := make(map[string][]*ownership.Claimant, len(analyses))
	fresh := make(map[string]bool, len(analyses)) // the keys of new claims: no desired Unit of the same name has them
	mine := o.declaredClaimants(view, analyses)
	if len(mine) == 0 {
		return o.lastState, nil
	}
	given := make(map[string]bool, len(mine)) // the declared Units with a claim
	same := make(map[string]bool, len(mine))  // those whose desired document does not change
	for _, m := range mine {
		given[m.Unit] = true
		fresh[m.Claim.Key] = true
		byKey[m.Claim.Key] = append(byKey[m.Claim.Key], m)
	}
	for _, m := range mine {
		if u := view.State.Unit(m.Unit); u != nil && u.Metadata.Deletion == nil && candidate.Keeps(u) {
			same[m.Unit] = true
			delete(fresh, m.Claim.Key)
		}
	}
	desiredHere, err := o.desiredClaimants(ctx, view, same)
	if err != nil {
		return o.lastState, err
	}
	moves := candidate.Moves()
	for _, c := range desiredHere {
		if name := moves[c.Unit]; name != "" {
			renamed := *c
			renamed.Unit = name
			c = &renamed
		}
		if given[c.Unit] && slices.ContainsFunc(byKey[c.Claim.Key], c.Same) {
			// The Unit's document repeats the claim that it already has.
			if !c.Deleting {
				delete(fresh, c.Claim.Key)
			}
			continue
		}
		// The claim counts even if the Unit's document now claims something else: its old resources still exist, and another Unit
		// would destroy them.
		byKey[c.Claim.Key] = append(byKey[c.Claim.Key], c)
	}
	if len(fresh) > 0 {
		others, err := o.otherClaimants(ctx)
		if err != nil {
			return o.lastState, err
		}
		for _, c := range others {
			if fresh[c.Claim.Key] {
				byKey[c.Claim.Key] = append(byKey[c.Claim.Key], c)
			}
		}
	}
	if err := findConflicts(ctx, mine, byKey); err != nil {
		return o.lastState, err
	}
	return view.State, nil
}

// declaredClaimants returns the claims that the analyses found in the documents.
func (o ownershipCheck) declaredClaimants(view *environment.View, analyses map[string]driver.Analysis) []*ownership.Claimant {
	claimants := make([]*ownership.Claimant, 0, len(analyses))
	for i := range o.documents.Declarations {
		d := &o.documents.Declarations[i]
		claim := analyses[d.Name()].Claim
		if claim == nil {
			continue
		}
		c := &ownership.Claimant{Environment: o.scope.Environment, Unit: d.Name(), Where: d.File, Claim: *claim, Authored: d.Unit}
		if u := view.State.Unit(c.Unit); u != nil && !o.documents.Defines(c.Unit) {
			// The Unit is declared only because its Stack's template is among the documents.
			c.Desired = true
			c.UID = u.Metadata.UID
		}
		claimants = append(claimants, c)
	}
	return claimants
}

// findConflicts joins an error for each declared claim that conflicts with another claim of the same key.
func findConflicts(ctx context.Context, declared []*ownership.Claimant, byKey map[string][]*ownership.Claimant) error {
	var errs []error
	for _, c := range declared {
		other, err := ownership.Conflict(ctx, c, byKey[c.Claim.Key])
		if err != nil {
			return err
		}
		if other == nil {
			continue
		}
		reportedByOther := c.Desired && !other.Desired && other.Environment == c.Environment
		if !reportedByOther {
			errs = append(errs, ownership.ConflictError(c, other))
		}
	}
	return errors.Join(errs...)
}

// noNewClaims reports whether the result of the last check still holds. It does if every Unit that has changed since is among the
// documents or is gone, as after the run's own publications.
func (o ownershipCheck) noNewClaims(view *environment.View) bool {
	touched, known := view.State.Touched(o.lastState)
	mayHaveNewClaim := func(name string) bool {
		before, now := o.lastState.Unit(name), view.State.Unit(name)
		if o.documents.Given[name] || now == nil {
			return false
		}
		return before == nil || before.Blob != now.Blob
	}
	return known && !slices.ContainsFunc(touched, mayHaveNewClaim)
}

// desiredClaimants returns the claims of this environment's desired Units, except the Units in known. To save fetches, it analyzes them
// with the files of this run's commit. A Unit's own revision is read only to confirm a conflict.
func (o ownershipCheck) desiredClaimants(ctx context.Context, view *environment.View, known map[string]bool) ([]*ownership.Claimant, error) {
	from := ownership.Origin{Environment: o.scope.Environment, Run: o.scope.Environment, Ref: o.scope.Refs.Desired,
		Present: o.documents.tree().FileSystem(), Known: func(name string) bool { return known[name] }}
	claimants, err := o.reader.Analyzer.Desired(ctx, from, view.State.Desired.Tree, func(name string) *resource.Unit {
		if u := view.State.Unit(name); u != nil {
			return u.Unit
		}
		return nil
	})
	for i, c := range claimants {
		claimants[i] = c.In(view.State)
	}
	return claimants, err
}

// otherClaimants returns the claims of the authored and desired Units of other environments.
func (o ownershipCheck) otherClaimants(ctx context.Context) ([]*ownership.Claimant, error) {
	if !o.others.read {
		desiredThere, err := o.reader.Analyzer.InOtherEnvironments(ctx, o.scope, o.scope.Environment, o.documents.tree().FileSystem(), "")
		if err != nil {
			return nil, err
		}
		o.others.read = true
		// Authored documents come first, because the user can change them.
		o.others.claimants = append(o.authoredClaimants(), desiredThere...)
	}
	return o.others.claimants, nil
}

// authoredClaimants returns the claims in the documents of other environments. It skips unreadable documents, which the runs of those
// environments report.
func (o ownershipCheck) authoredClaimants() []*ownership.Claimant {
	p := o.scope.Project
	tree := o.documents.tree().FileSystem()
	var out []*ownership.Claimant
	var mu sync.Mutex
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	files := o.documents.Source
	names, err := environment.Names(files, p)
	if err != nil {
		return nil // reported when those environments are applied
	}
	for _, name := range names {
		if name == o.scope.Environment {
			continue
		}
		documents, _ := authored.Documents(files, authored.UnitsOf(p.EnvironmentsPath, name)) // errors are reported when it is applied
		for _, file := range documents {
			group.Go(func() error {
				data, err := files.ReadFile(file)
				if err != nil || !o.reader.Analyzer.MayClaim(data) {
					return nil //nolint:nilerr // reported when its environment is applied
				}
				u, err := resource.DecodeAuthoredUnit(file, data)
				if err != nil {
					return nil //nolint:nilerr // as above
				}
				if c := o.reader.Drivers.Analyze(u.Kind,
					driver.Subject{Environment: name, Run: o.scope.Environment, Spec: u.Spec, Tree: tree}).Claim; c != nil {
					mu.Lock()
					defer mu.Unlock()
					out = append(out, &ownership.Claimant{Environment: name, Unit: u.Name, Where: file, Claim: *c, Authored: u})
				}
				return nil
			})
		}
	}
	_ = group.Wait() // the functions return no error
	slices.SortFunc(out, func(x, y *ownership.Claimant) int { return strings.Compare(x.Where, y.Where) })
	return out
}
