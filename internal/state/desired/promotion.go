package desired

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Promotion serves fromPromotion from the promoted commit of the source environment. An apply uses the promotion that the desired
// branch records.
type Promotion struct {
	// Environment is the name of the source environment.
	Environment string
	// Tree is its desired state at the promoted commit; it is not read when the promotion has lapsed.
	Tree observed.Tree
	// DesiredRef and DesiredRevision locate Tree. Observed holds the Receipts that proved it, if any.
	DesiredRef, DesiredRevision string
	Observed                    observed.Plane
	// Lapsed is the reason why the promotion is no longer valid, or "". It is stored, so it must contain no revision or time.
	Lapsed string

	read   map[string]promotedUnit
	loaded *observed.State
}

// A promotedUnit is the cached result of reading one Unit of the promoted state.
type promotedUnit struct {
	unit *resource.Unit
	blob string
	err  error
}

// unit returns a promoted Unit and its blob ID. A missing Unit is an error, because the promoted state never changes.
func (p *Promotion) unit(name string) (*resource.Unit, string, error) {
	known, ok := p.read[name]
	if !ok {
		known.unit, known.blob, known.err = p.load(name)
		if p.read == nil {
			p.read = map[string]promotedUnit{}
		}
		p.read[name] = known
	}
	return known.unit, known.blob, known.err
}

func (p *Promotion) load(name string) (*resource.Unit, string, error) {
	path, err := resource.Representation(resource.UnitsPath+"/"+name, func(path string) bool { return blobIn(p.Tree, path) != "" })
	if err != nil {
		return nil, "", fmt.Errorf("the promoted state of environment %s: %w", p.Environment, err)
	}
	if path == "" {
		return nil, "", fmt.Errorf("the promoted state of environment %s has no Unit %q; name one that it has, or promote a state that holds it", p.Environment, name)
	}
	u, err := document.Read(p.Tree, path, resource.DecodeUnit)
	if err != nil {
		return nil, "", fmt.Errorf("the promoted state of environment %s: %w", p.Environment, err)
	}
	return u, blobIn(p.Tree, path), nil
}

// promotionOf returns the promotion that serves a document, or nil.
func (r *resolver) promotionOf(d *Declaration) *Promotion {
	if d.Owner != nil || d.Promotion != nil {
		return d.Promotion
	}
	return r.Promotion
}

// unitLookup serves the references of one Unit.
type unitLookup struct {
	*observed.Evidence
	promotion *Promotion // nil: none is active
	kind      string     // of the Unit
	imports   *Imports   // of its Stack, nil for none
	known     func(unit string) bool
	// mayBePromoted is Input.MayBePromoted, and may be nil.
	mayBePromoted func(environment, unit string) bool
}

// Promotion implements expression.Lookup.
func (l unitLookup) Promotion(unit string, inferred bool) (expression.Evidence, error) {
	switch {
	case l.promotion == nil:
		return expression.Evidence{}, &expression.Unavailable{Cause: expression.NoPromotion}
	case l.promotion.Lapsed != "":
		return expression.Evidence{}, &expression.Unavailable{Cause: expression.LapsedPromotion, Detail: l.promotion.Lapsed}
	case l.awaitsPromotionOf(unit):
		detail := fmt.Sprintf("the last promotion from %s has no Unit %s", l.promotion.Environment, unit)
		return expression.Evidence{}, &expression.Unavailable{Cause: expression.NotPromoted, Detail: detail}
	}
	u, blob, err := l.promotion.unit(unit)
	if err != nil {
		return expression.Evidence{}, err
	}
	if inferred && u.Kind != l.kind {
		return expression.Evidence{}, fmt.Errorf("in environment %s the Unit %q is a %s, this one is a %s, and their fields may differ in meaning; give the pointer into its spec",
			l.promotion.Environment, unit, u.Kind, l.kind)
	}
	return expression.Evidence{Document: u.Spec, Fingerprint: blob,
		Artifact: func(name string) (expression.Evidence, error) { return l.promotion.artifactOf(unit, name) }}, nil
}

// awaitsPromotionOf reports whether the promotion lacks a Unit that the previewed one may have.
func (l unitLookup) awaitsPromotionOf(unit string) bool {
	if l.mayBePromoted == nil {
		return false
	}
	exists := func(path string) bool { return blobIn(l.promotion.Tree, path) != "" }
	return !slices.ContainsFunc(resource.Representations(resource.UnitsPath+"/"+unit), exists) && l.mayBePromoted(l.promotion.Environment, unit)
}

// artifactOf returns an artifact that the Receipt of a promoted Unit recorded. A missing one is an error, as a missing Unit is.
func (p *Promotion) artifactOf(unit, name string) (expression.Evidence, error) {
	state, err := p.State()
	if err != nil {
		return expression.Evidence{}, err
	}
	producer := state.Unit(unit)
	if producer == nil {
		return expression.Evidence{}, fmt.Errorf("the promoted state of environment %s has no Unit %q", p.Environment, unit)
	}
	kind, _ := resource.UnitKindOf(producer.Kind)
	gvk, declared := kind.Artifacts[name]
	if !declared {
		return expression.Evidence{}, fmt.Errorf("in environment %s the Unit %q is a %s, which has no artifact %q", p.Environment, unit, producer.Kind, name)
	}
	found, err := evidenceOf(state, producer).Artifact(&expression.Reference{Kind: expression.FromArtifact, Unit: unit, Name: name,
		APIVersion: gvk.APIVersion, ArtifactKind: gvk.Kind})
	if err != nil {
		return expression.Evidence{}, fmt.Errorf("the promoted state of environment %s: %s", p.Environment, err.Error())
	}
	return found, nil
}

// fingerprint returns the fingerprint of the promoted document that a fromPromotion reads. own is the Unit that has the
// reference.
func (p *Promotion) fingerprint(r *expression.Reference, own string) (string, error) {
	evidence, err := unitLookup{promotion: p}.Promotion(cmp.Or(r.Unit, own), false)
	if err == nil && r.Name != "" {
		evidence, err = evidence.Artifact(r.Name)
	}
	return evidence.Fingerprint, err
}
