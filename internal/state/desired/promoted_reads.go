package desired

import (
	"cmp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A PromotedRead names a value that a Unit takes from the source of its promotion, with fromPromotion or an import.
type PromotedRead struct {
	// Unit is a Unit of the source. Pointer starts at its Artifact, or at its spec if Artifact is "".
	Unit, Artifact, Pointer string
	// At is the field that takes the value. Only PromotedReads sets it.
	At string
	// entry is the artifactImports entry that serves the value, and ref the fromArtifact that reads it. Only PromotedReads sets
	// them, and only for an import.
	entry *document.Node
	ref   *expression.Reference
}

// PromotedReads returns the values that a declaration takes from its promotion. known reports whether the environment has a Unit,
// which takes precedence over an import.
func (d *Declaration) PromotedReads(known func(unit string) bool) (reads []PromotedRead) {
	for _, ref := range d.References() {
		switch {
		case ref.Kind == expression.FromPromotion:
			read := PromotedRead{Unit: cmp.Or(ref.Unit, d.Name()), Artifact: ref.Name, Pointer: ref.Pointer, At: ref.At}
			if !ref.HasPointer {
				read.Pointer = ref.At
			}
			reads = append(reads, read)
		case ref.Kind == expression.FromArtifact && !known(ref.Unit):
			if entry, _ := d.Imports.find(ref); entry != nil { // the build reports an ambiguous import
				reads = append(reads, PromotedRead{Unit: importedUnit(entry), Artifact: ref.Name, Pointer: ref.Pointer, At: ref.At, entry: entry, ref: ref})
			}
		}
	}
	return reads
}

// RecordedReads returns the values that a desired Unit has taken from its promotion. Those of imports have no Pointer.
func RecordedReads(state *observed.State, u *observed.Unit) (reads []PromotedRead) {
	for key := range u.ResolvedInputs().Promotions().All() {
		unit, rest, _ := strings.Cut(key, "#")
		artifact, _, _ := strings.Cut(rest, "/")
		reads = append(reads, PromotedRead{Unit: unit, Artifact: artifact, Pointer: strings.TrimPrefix(rest, artifact)})
	}
	evidence := u.ResolvedInputs().ImportEvidence()
	if len(evidence.Fields()) == 0 {
		return reads
	}
	roots, _ := state.Roots.All() // the build reports an unreadable root
	owner := roots.Stack(resource.StackOf(u.Name))
	if owner == nil {
		return reads
	}
	for _, entry := range owner.Spec.Get("artifactImports").Items() {
		if artifact := entry.Get("name").Str(); evidence.Has(entry.Get("unit").Str() + "/" + artifact) {
			reads = append(reads, PromotedRead{Unit: importedUnit(entry), Artifact: artifact})
		}
	}
	return reads
}

func importedUnit(entry *document.Node) string {
	return entry.Path("fromPromotion", "stack").Str() + "/" + entry.Get("unit").Str()
}

// Value returns the value of one of a declaration's reads, for display: the digest or tag of an image is replaced by its uri.
func (p *Promotion) Value(read PromotedRead) (*document.Node, error) {
	inArtifact := resource.WholeImagePointer(read.Pointer)
	if read.entry != nil {
		evidence, _, err := p.artifact(read.entry, read.ref)
		if err != nil {
			return nil, err
		}
		return resource.ArtifactFor(evidence.Get("artifactDocument"), inArtifact).At(inArtifact)
	}
	evidence, err := unitLookup{promotion: p}.Promotion(read.Unit, false)
	if err != nil {
		return nil, err
	}
	if read.Artifact == "" {
		return resource.WithWholeImages(evidence.Document).At(read.Pointer)
	}
	if evidence, err = evidence.Artifact(read.Artifact); err != nil {
		return nil, err
	}
	return resource.ArtifactFor(evidence.Document, inArtifact).At(inArtifact)
}
