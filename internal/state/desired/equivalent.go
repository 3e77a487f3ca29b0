package desired

import (
	"cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// SameInputs reports whether two decisions give a Unit the same spec and promoted values. ours is the promotion that d was made
// with, and theirs that of other. Source files are not compared. It needs no resolved document, so it works for a waiting Unit.
func (d Decision) SameInputs(other Decision, ours, theirs *Promotion) bool {
	a, b := d.Declaration, other.Declaration
	switch {
	case d.Unit != other.Unit || d.Disposition != other.Disposition:
		return false
	case a == nil || b == nil:
		return a == b
	case !sameSpec(a, b), !sameImports(a.Imports, b.Imports):
		return false
	case a.Imports != nil && ours.Observed.Revision != theirs.Observed.Revision: // imported artifacts come from that commit
		return false
	}
	same := true
	err := expression.Walk("", a.Unit.Spec, func(ref *expression.Reference) error {
		if ref.Kind != expression.FromPromotion {
			return nil
		}
		ourFingerprint, ourErr := ours.fingerprint(ref, d.Unit)
		theirFingerprint, theirErr := theirs.fingerprint(ref, d.Unit)
		same = same && ourFingerprint == theirFingerprint
		return cmp.Or(ourErr, theirErr)
	})
	return same && err == nil
}

// sameSpec reports whether two declarations are authored Units of one kind, with equal specs apart from their sources.
func sameSpec(a, b *Declaration) bool {
	if a.Unit == nil || b.Unit == nil || a.Kind() != b.Kind() {
		return false
	}
	return document.Equal(a.Unit.Spec.Without("source"), b.Unit.Spec.Without("source"))
}

// sameImports reports whether two Stacks import the same artifacts. Either may be nil.
func sameImports(a, b *Imports) bool {
	if a == nil || b == nil {
		return a == b
	}
	return document.Equal(a.Entries, b.Entries)
}

// SamePromoted reports whether a desired Unit was resolved from the same promoted documents as the declaration would be.
func (d *Declaration) SamePromoted(current *resource.Unit, p *Promotion) bool {
	same := true
	recorded := map[string]bool{}
	for _, fingerprint := range current.ResolvedInputs().Promotions().All() {
		recorded[fingerprint] = true
	}
	err := expression.Walk("", d.Unit.Spec, func(r *expression.Reference) error {
		if r.Kind != expression.FromPromotion {
			return nil
		}
		fingerprint, err := p.fingerprint(r, d.Name())
		same = same && recorded[fingerprint]
		return err
	})
	return same && err == nil
}
