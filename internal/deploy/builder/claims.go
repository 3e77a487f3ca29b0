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
)

// What a Unit alone may manage, a Terraform state for example, is its claim. Two Units with one claim destroy each other's
// resources: each takes what the other made for something that its own source does not have any more. So a claim is looked for
// among the documents of a run, the desired Units of its environment and those of all other environments of the Project,
// before anything is published or run, and again by the driver, which knows it for certain, before it does anything.

// checkClaims refuses documents that claim what another Unit claims. It looks once for each desired head; the other environments
// are asked only when a claim is new, so that a run without news asks nobody.
func (a *Intake) checkClaims(ctx context.Context, p *environment.View, candidate *desired.Candidate) error {
	if len(a.surveyed) == 0 || a.claimsChecked[p.Desired.Revision()] {
		return nil
	}
	if a.noNewClaims(p) {
		a.claimsState = p.State
		return nil
	}
	byKey := make(map[string][]*ownership.Claimant, len(a.surveyed))
	fresh := make(map[string]bool, len(a.surveyed)) // keys that no desired Unit of the same name has
	mine := make([]*ownership.Claimant, 0, len(a.surveyed))
	for i := range a.Documents.Declarations {
		d := &a.Documents.Declarations[i]
		c := a.surveyed[d.Name()].Claim
		if c == nil {
			continue
		}
		m := &ownership.Claimant{Environment: a.Scope.Environment, Unit: d.Name(), Kind: d.Kind(), Where: d.File, Claim: *c, Authored: d.Unit}
		mine = append(mine, m)
		fresh[c.Key] = true
	}
	if len(mine) == 0 {
		return nil
	}
	// given are the Units of the documents that claim something, same those whose desired document says what that says: it claims the same.
	given, same := make(map[string]bool, len(mine)), make(map[string]bool, len(mine))
	for _, m := range mine {
		given[m.Unit] = true
		byKey[m.Claim.Key] = append(byKey[m.Claim.Key], m)
		if u := p.State.Unit(m.Unit); u != nil && u.Metadata.Deletion == nil && candidate.Keeps(u) {
			same[m.Unit] = true
			delete(fresh, m.Claim.Key)
		}
	}
	desiredHere, err := a.desiredClaimants(ctx, p, same)
	if err != nil {
		return err
	}
	for _, c := range desiredHere {
		if given[c.Unit] {
			if slices.ContainsFunc(byKey[c.Claim.Key], c.Same) {
				if !c.Deleting {
					delete(fresh, c.Claim.Key)
				}
				continue
			}
			// It claims something else from now on, but what it made is still there: another Unit would destroy that.
		}
		byKey[c.Claim.Key] = append(byKey[c.Claim.Key], c)
	}
	if len(fresh) > 0 {
		others, err := a.otherClaimants(ctx)
		if err != nil {
			return err
		}
		for _, c := range others {
			if fresh[c.Claim.Key] {
				byKey[c.Claim.Key] = append(byKey[c.Claim.Key], c)
			}
		}
	}
	var faults []error
	for _, m := range mine {
		if other, err := ownership.Conflict(ctx, m, byKey[m.Claim.Key]); err != nil {
			return err
		} else if other != nil {
			faults = append(faults, ownership.Fault(m, other))
		}
	}
	if err := errors.Join(faults...); err != nil {
		return err
	}
	if a.claimsChecked == nil {
		a.claimsChecked = map[string]bool{}
	}
	a.claimsChecked[p.Desired.Revision()] = true
	a.claimsState = p.State
	return nil
}

// noNewClaims tells whether the desired state differs from the one that was checked last only in Units of the documents, whose
// claims are those that were checked, and in Units that are gone: as the run's own publications leave it.
func (a *Intake) noNewClaims(p *environment.View) bool {
	touched, known := p.State.Touched(a.claimsState)
	return known && !slices.ContainsFunc(touched, func(name string) bool {
		now, before := p.State.Unit(name), a.claimsState.Unit(name)
		return !a.Documents.Given[name] && now != nil && (before == nil || before.Blob != now.Blob)
	})
}

// desiredClaimants are the desired Units of the run's own environment, but for known ones, that claim something. The source of the run tells for most
// of them; where it shows a conflict, their own revision is looked at.
func (a *Intake) desiredClaimants(ctx context.Context, p *environment.View, known map[string]bool) ([]*ownership.Claimant, error) {
	from := ownership.Origin{Environment: a.Scope.Environment, Run: a.Scope.Environment, Ref: a.Scope.Refs.Desired,
		Present: a.Documents.tree.FileSystem(), Known: func(name string) bool { return known[name] }}
	return a.Surveys.Desired(ctx, from, p.State.Desired.Tree, func(name string) *resource.Unit {
		if u := p.State.Unit(name); u != nil {
			return u.Unit
		}
		return nil
	})
}

// otherClaimants are the Units of the Project's other environments, as the source of this run has them and as they are on their
// desired refs.
func (a *Intake) otherClaimants(ctx context.Context) ([]*ownership.Claimant, error) {
	if !a.othersRead {
		desiredThere, err := a.Surveys.Elsewhere(ctx, a.Scope, a.Scope.Environment, a.Documents.tree.FileSystem(), "")
		if err != nil {
			return nil, err
		}
		a.othersRead = true
		// The documents come first: they are what people can change.
		a.others = append(a.authoredElsewhere(), desiredThere...)
	}
	return a.others, nil
}

// authoredElsewhere are the Units of the other environments' documents in the source of this run, as far as they can be read.
func (a *Intake) authoredElsewhere() []*ownership.Claimant {
	p := a.Scope.Project
	tree := a.Documents.tree.FileSystem()
	var out []*ownership.Claimant
	var mu sync.Mutex
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	files := a.Documents.Source
	names, err := environment.Names(files, p)
	if err != nil {
		return nil // told where its environments are applied
	}
	for _, name := range names {
		if name == a.Scope.Environment {
			continue
		}
		documents, _ := authored.Documents(files, authored.UnitsOf(p.EnvironmentsPath, name)) // faults are told where it is applied
		for _, file := range documents {
			group.Go(func() error {
				data, err := files.ReadFile(file)
				if err != nil || !a.Surveys.MayClaim(data) {
					return nil //nolint:nilerr // told where its environment is applied
				}
				u, err := resource.DecodeAuthoredUnit(file, data)
				if err != nil {
					return nil //nolint:nilerr // as above
				}
				if c := a.Drivers.Survey(u.Kind,
					driver.Subject{Environment: name, Run: a.Scope.Environment, Spec: u.Spec, Tree: tree}).Claim; c != nil {
					mu.Lock()
					defer mu.Unlock()
					out = append(out, &ownership.Claimant{Environment: name, Unit: u.Name, Kind: u.Kind, Where: file, Claim: *c, Authored: u})
				}
				return nil
			})
		}
	}
	_ = group.Wait() // the functions return no error
	slices.SortFunc(out, func(x, y *ownership.Claimant) int { return strings.Compare(x.Where, y.Where) })
	return out
}
