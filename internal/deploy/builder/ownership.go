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
type ownershipCheck struct {
	reader    *Reader
	scope     *environment.Scope
	documents *Documents

	lastState  *observed.State
	others     []*ownership.Claimant // of other environments
	othersRead bool
}

// check refuses documents that claim the same thing as another Unit. It reads other environments only for new claims.
func (o *ownershipCheck) check(ctx context.Context, view *environment.View, candidate *desired.Candidate, analyses map[string]driver.Analysis) error {
	if len(analyses) == 0 {
		return nil
	}
	if o.noNewClaims(view) {
		o.lastState = view.State
		return nil
	}
	byKey := make(map[string][]*ownership.Claimant, len(analyses))
	fresh := make(map[string]bool, len(analyses)) // keys that no desired Unit of the same name has
	mine := make([]*ownership.Claimant, 0, len(analyses))
	for i := range o.documents.Declarations {
		d := &o.documents.Declarations[i]
		c := analyses[d.Name()].Claim
		if c == nil {
			continue
		}
		m := &ownership.Claimant{Environment: o.scope.Environment, Unit: d.Name(), Kind: d.Kind(), Where: d.File, Claim: *c, Authored: d.Unit}
		if u := view.State.Unit(m.Unit); u != nil && !o.documents.Authors(m.Unit) { // only its template is among the documents
			m.Desired, m.UID = true, u.Metadata.UID
		}
		mine = append(mine, m)
		fresh[c.Key] = true
	}
	if len(mine) == 0 {
		return nil
	}
	// given are the declared Units with a claim; same are those whose desired document does not change.
	given, same := make(map[string]bool, len(mine)), make(map[string]bool, len(mine))
	for _, m := range mine {
		given[m.Unit] = true
		byKey[m.Claim.Key] = append(byKey[m.Claim.Key], m)
		if u := view.State.Unit(m.Unit); u != nil && u.Metadata.Deletion == nil && candidate.Keeps(u) {
			same[m.Unit] = true
			delete(fresh, m.Claim.Key)
		}
	}
	desiredHere, err := o.desiredClaimants(ctx, view, same)
	if err != nil {
		return err
	}
	moves := candidate.Moves()
	for _, c := range desiredHere {
		if name := moves[c.Unit]; name != "" {
			renamed := *c
			c, renamed.Unit = &renamed, name
		}
		if given[c.Unit] {
			if slices.ContainsFunc(byKey[c.Claim.Key], c.Same) {
				if !c.Deleting {
					delete(fresh, c.Claim.Key)
				}
				continue
			}
			// Its claim changes, but its old resources still exist and another Unit would destroy them.
		}
		byKey[c.Claim.Key] = append(byKey[c.Claim.Key], c)
	}
	if len(fresh) > 0 {
		others, err := o.otherClaimants(ctx)
		if err != nil {
			return err
		}
		for _, c := range others {
			if fresh[c.Claim.Key] {
				byKey[c.Claim.Key] = append(byKey[c.Claim.Key], c)
			}
		}
	}
	var errs []error
	for _, m := range mine {
		if other, err := ownership.Conflict(ctx, m, byKey[m.Claim.Key]); err != nil {
			return err
		} else if other != nil && (!m.Desired || other.Desired || other.Environment != m.Environment) { // otherwise the other one reports it
			errs = append(errs, ownership.ConflictError(m, other))
		}
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	o.lastState = view.State
	return nil
}

// noNewClaims reports whether only declared or deleted Units changed since the last check, as after the run's own publications.
func (o *ownershipCheck) noNewClaims(view *environment.View) bool {
	touched, known := view.State.Touched(o.lastState)
	return known && !slices.ContainsFunc(touched, func(name string) bool {
		now, before := view.State.Unit(name), o.lastState.Unit(name)
		return !o.documents.Given[name] && now != nil && (before == nil || before.Blob != now.Blob)
	})
}

// desiredClaimants returns the claims of this environment's desired Units, except the known ones. It analyzes the run's source, and a
// Unit's pinned revision only on a conflict.
func (o *ownershipCheck) desiredClaimants(ctx context.Context, view *environment.View, known map[string]bool) ([]*ownership.Claimant, error) {
	from := ownership.Origin{Environment: o.scope.Environment, Run: o.scope.Environment, Ref: o.scope.Refs.Desired,
		Present: o.documents.tree.FileSystem(), Known: func(name string) bool { return known[name] }}
	return o.reader.Analyzer.Desired(ctx, from, view.State.Desired.Tree, func(name string) *resource.Unit {
		if u := view.State.Unit(name); u != nil {
			return u.Unit
		}
		return nil
	})
}

// otherClaimants returns the claims of the authored and desired Units of other environments.
func (o *ownershipCheck) otherClaimants(ctx context.Context) ([]*ownership.Claimant, error) {
	if !o.othersRead {
		desiredThere, err := o.reader.Analyzer.InOtherEnvironments(ctx, o.scope, o.scope.Environment, o.documents.tree.FileSystem(), "")
		if err != nil {
			return nil, err
		}
		o.othersRead = true
		// Authored documents come first, because the user can change them.
		o.others = append(o.authoredClaimants(), desiredThere...)
	}
	return o.others, nil
}

// authoredClaimants returns the claims in the documents of other environments. Their own runs report unreadable ones.
func (o *ownershipCheck) authoredClaimants() []*ownership.Claimant {
	p := o.scope.Project
	tree := o.documents.tree.FileSystem()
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
