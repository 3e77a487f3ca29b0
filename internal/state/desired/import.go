package desired

import (
	"errors"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Imports are the artifacts that a Stack takes from the source of a promotion instead of building them.
type Imports struct {
	// Entries are the Stack's spec.artifactImports, StackUID is its UID.
	Entries  *document.Node
	StackUID string
}

// find returns the import that matches a reference, or nil.
func (i *Imports) find(ref *expression.Reference) (*document.Node, error) {
	var found *document.Node
	if i == nil {
		return nil, nil
	}
	for _, entry := range i.Entries.Items() {
		unit := entry.Get("unit").Str()
		sameUnit := unit == ref.Unit || strings.HasSuffix(ref.Unit, "--"+unit)
		if !sameUnit || entry.Get("name").Str() != ref.Name || !hasArtifactType(entry, ref) {
			continue
		}
		if found != nil {
			return nil, fmt.Errorf("the Stack imports the artifact %s of %s twice", ref.Name, ref.Unit)
		}
		found = entry
	}
	return found, nil
}

// hasArtifactType reports whether an import or its evidence has the apiVersion and kind that a reference asks for.
func hasArtifactType(n *document.Node, ref *expression.Reference) bool {
	return n.Get("apiVersion").Str() == ref.APIVersion && n.Get("kind").Str() == ref.ArtifactKind
}

// Artifact implements expression.Lookup. A Unit of the environment takes precedence over an import.
func (l unitLookup) Artifact(ref *expression.Reference) (expression.Evidence, error) {
	if resource.IsExternal(ref.Unit) {
		return l.external(ref.Unit, func(e *observed.Evidence, unit string) (expression.Evidence, error) {
			local := *ref
			local.Unit = unit
			return e.Artifact(&local)
		})
	}
	if l.imports == nil || l.known(ref.Unit) {
		return l.Evidence.Artifact(ref)
	}
	entry, err := l.imports.find(ref)
	switch {
	case err != nil:
		return expression.Evidence{}, err
	case entry == nil:
		return expression.Evidence{}, &expression.Unavailable{Cause: expression.NoReceipt, Producer: ref.Unit}
	case l.promotion == nil:
		return expression.Evidence{}, &expression.Unavailable{Cause: expression.NoPromotion}
	case l.promotion.Lapsed != "":
		return expression.Evidence{}, &expression.Unavailable{Cause: expression.LapsedPromotion, Detail: l.promotion.Lapsed}
	}
	evidence, digest, err := l.promotion.artifact(entry, ref)
	if err != nil {
		wait, waits := errors.AsType[*expression.Unavailable](err)
		return expression.Evidence{}, &expression.Unavailable{Cause: expression.NoImport, Detail: err.Error(), Invalid: waits && wait.Invalid}
	}
	evidence = evidence.With("targetStackUid", document.NewString(l.imports.StackUID))
	return expression.Evidence{Document: evidence.Get("artifactDocument"), Fingerprint: digest, Imported: evidence}, nil
}

// artifact returns the evidence of an artifact that a promoted Stack built or imported.
func (p *Promotion) artifact(entry *document.Node, ref *expression.Reference) (evidence *document.Node, digest string, err error) {
	name := entry.Path("fromPromotion", "stack").Str()
	unit := entry.Get("unit").Str()
	state, _, root, err := p.stack(name)
	if err != nil {
		return nil, "", err
	}
	producer := state.Unit(name + "/" + unit)
	if producer == nil {
		producer = state.Unit(ref.Unit)
	}
	if producer == nil {
		return p.chained(root, unit, ref)
	}
	if owner := producer.Metadata.Owner; owner == nil || owner.UID != root.Metadata.UID {
		return nil, "", fmt.Errorf("the Unit %s of environment %s does not belong to its Stack %s", producer.Name, p.Environment, name)
	}
	made := *ref
	made.Unit = producer.Name
	found, err := evidenceOf(state, producer).Artifact(&made)
	if err != nil {
		return nil, "", fmt.Errorf("environment %s: %w", p.Environment, err)
	}
	receipt, err := state.Receipt(producer.Name)
	if err != nil {
		return nil, "", fmt.Errorf("environment %s: %w", p.Environment, err)
	}
	text := document.NewString
	return document.NewMap(
		document.NewField("sourceStack", text(name)), document.NewField("sourceStackUid", text(root.Metadata.UID)),
		document.NewField("sourceUnit", text(producer.Metadata.Name)), document.NewField("sourceUnitUid", text(producer.Metadata.UID)),
		document.NewField("sourceDesiredRevision", text(p.DesiredRevision)),
		document.NewField("sourceObservedRevision", text(p.Observed.Revision)),
		document.NewField("receiptUnitBlob", text(receipt.UnitBlob)), document.NewField("artifactName", text(ref.Name)),
		document.NewField("apiVersion", text(ref.APIVersion)), document.NewField("kind", text(ref.ArtifactKind)),
		document.NewField("artifactDigest", text(found.Fingerprint)), document.NewField("targetStackUid", text("")),
		document.NewField("artifactDocument", found.Document)), found.Fingerprint, nil
}

// chained returns the evidence of an artifact that the promoted Stack imported. It still names the original producer.
func (p *Promotion) chained(root *observed.Root, unit string, ref *expression.Reference) (*document.Node, string, error) {
	key := unit + "/" + ref.Name
	for _, f := range root.Spec.Get("resolvedArtifactImports").Fields() {
		sameKey := f.Key == key || strings.HasSuffix(f.Key, "--"+key)
		if sameKey && f.Value.Get("artifactName").Str() == ref.Name && hasArtifactType(f.Value, ref) {
			return f.Value, f.Value.Get("artifactDigest").Str(), nil
		}
	}
	return nil, "", fmt.Errorf("the Stack %s of environment %s has neither a Unit %s nor an import of its artifact %s",
		root.Name, p.Environment, unit, ref.Name)
}

// resolvedImports returns the import evidence of all Units of a Stack, or a null node.
func (b *binder) resolvedImports(s *projectedStack) *document.Node {
	all := document.NewMap()
	for _, u := range s.declared {
		unit := b.boundUnit(s.resource.Metadata.Name + "/" + u.Name)
		if unit == nil || s.resource.Spec.Get("artifactImports").IsNull() {
			continue
		}
		for _, f := range unit.ImportEvidence() {
			if !all.Has(f.Key) {
				all.Add(f)
			}
		}
	}
	if len(all.Fields()) == 0 {
		return document.NewNull()
	}
	return all
}
