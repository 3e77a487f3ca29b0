package environment

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Precedent is a desired Unit of any environment of the Project. A rule that refuses a probable mistake exempts one with a precedent, so
// that neither an upgrade, a promotion nor a copy to a new environment stops a Unit that already runs that way.
type Precedent struct {
	Environment, Name string
	// Desired is the published document. It is the evidence for a rule that applies before the publication.
	Desired *resource.Unit
	// Deployed returns the document of the last successful run, or nil if there was none. It may fetch. It is the evidence for a rule that
	// applies when a driver runs, because the document that such a rule refuses is published already.
	Deployed func() *resource.Unit
	// Payload returns the rendered files of Desired, which must have some.
	Payload func() (map[string][]byte, error)
}

// HasPrecedent reports whether a Unit of any environment matches. It fetches the other environments only if no Unit of the view does.
func (v *View) HasPrecedent(ctx context.Context, matches func(Precedent) bool) (bool, error) {
	r := v.repository
	for _, name := range v.State.Names() {
		u := v.State.Unit(name).Unit
		deployed := func() *resource.Unit {
			receipt, _ := v.State.LastReceipt(name) // the Unit's status reports an unreadable one
			if receipt == nil {
				return nil
			}
			return r.unitOfReceipt(ctx, receipt.Receipt, u)
		}
		payload := func() (map[string][]byte, error) { return v.State.Payload(name) }
		if matches(Precedent{Environment: v.Environment, Name: name, Desired: u, Deployed: deployed, Payload: payload}) {
			return true, nil
		}
	}
	others, heads, err := r.fetchOthers(ctx, v.Scope)
	if err != nil {
		return false, fmt.Errorf("compare with the other environments: %w", err)
	}
	for _, name := range slices.Sorted(maps.Keys(others)) {
		refs := others[name]
		if slices.ContainsFunc(r.precedentsAt(ctx, name, orEmpty(heads[refs.Desired]), orEmpty(heads[refs.Observed])), matches) {
			return true, nil
		}
	}
	return false, nil
}

// precedentsAt returns the Units at the heads of another environment. It skips unreadable documents, which must not stop this one.
func (r *Repository) precedentsAt(ctx context.Context, environment string, documents, evidence *gitstate.Snapshot) (all []Precedent) {
	for _, f := range documents.Files(resource.UnitsPath) {
		name, isUnit := resource.QualifiedNameOf(f.Path, resource.UnitsPath)
		if !isUnit {
			continue
		}
		u := observed.UnitIn(documents, name)
		if u == nil {
			continue
		}
		deployed := func() *resource.Unit {
			receipt, _ := ReceiptIn(evidence, name)
			if receipt == nil {
				return nil
			}
			return r.unitOfReceipt(ctx, receipt, u)
		}
		payload := func() (map[string][]byte, error) {
			return observed.Plane{Tree: documents}.Payload(&observed.Unit{Unit: u, Name: name})
		}
		all = append(all, Precedent{Environment: environment, Name: name, Desired: u, Deployed: deployed, Payload: payload})
	}
	return all
}

// unitOfReceipt returns the document that a Receipt is for, or the desired one if that commit cannot be read.
func (r *Repository) unitOfReceipt(ctx context.Context, receipt *resource.Receipt, desired *resource.Unit) *resource.Unit {
	return cmp.Or(r.UnitAt(ctx, receipt.DesiredRevision, receipt.Subject.QualifiedName), desired)
}
