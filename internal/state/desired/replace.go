package desired

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Unit whose name is taken by another resource is blocked until that is gone: by an opaque cleanup root, by a Unit of
// another kind, or by a Unit that is being deleted (chapter B, section 4 step 3). All that is checked of a new Unit is
// checked of such a one as well, before anything is marked for it: what was destroyed for a Unit that cannot be made would
// be lost for nothing.

// standsInTheWay notes why the Unit is blocked. A Unit that is being deleted makes the apply fail (chapter B, section 7)
// unless the caller finishes deletions; one that changes its kind keeps its block: step 3c comes before section 7.
func (b *builder) standsInTheWay(in *unitInput, current *observed.Unit) error {
	switch {
	case b.State.OpaqueRoot(in.name):
		in.blocked = "an opaque cleanup root has this name"
	case current == nil:
	case current.Kind != in.doc.Kind():
		in.blocked = b.kindChange(in, current)
	case current.Metadata.Deletion != nil && !b.FinishesDeletions:
		return in.fault("/metadata/name", fmt.Sprintf("Unit %q is being deleted", in.name),
			"wait until its deletion is finalized (run converge), then apply it again; or keep it with gitopsctr delete unit --cancel")
	case current.Metadata.Deletion != nil:
		in.blocked = "it is being deleted, and is made anew after that"
	}
	return nil
}

// kindChange is the reason to store for a Unit whose kind changes: the stored one stays, in whoever's words, while its old
// incarnation is being deleted, unless it tells of evidence.
func (b *builder) kindChange(in *unitInput, current *observed.Unit) string {
	if stored := b.State.Blocks[in.name]; stored != "" && current.Metadata.Deletion != nil {
		words := strings.ToLower(stored)
		if !slices.ContainsFunc([]string{"receipt", "artifact", "promotion"},
			func(word string) bool { return strings.Contains(words, word) }) {
			return stored
		}
	}
	return fmt.Sprintf("kind changes from %s to %s: the old Unit is deleted first", current.Kind, in.doc.Kind())
}

// canBeMade checks what is known of a new Unit before its references are: that its kind is rendered and, when something
// goes for its sake, that the partition may do that and that this program can run the Unit.
func (b *builder) canBeMade(in *unitInput, current *observed.Unit) error {
	kind, _ := resource.UnitKindOf(in.doc.Kind())
	if kind.Materializes() && !b.materializes(kind.Kind) {
		return in.locate(NotRendered(in.doc.File, kind.Kind))
	}
	if in.blocked == "" {
		return nil
	}
	if _, err := b.metadata(in, current); err != nil {
		return err
	}
	if b.Runnable == nil {
		return nil
	}
	return b.Runnable(in.doc, current != nil && current.Metadata.Deletion != nil)
}

// mayCome tells whether the evidence that a blocked Unit would wait for can come: each producer is known, is not about to
// go, and waits itself for nothing that cannot come.
func (b *builder) mayCome(in *unitInput) bool { return b.comes(in, map[string]bool{}) }

func (b *builder) comes(in *unitInput, asked map[string]bool) bool {
	if asked[in.name] || b.State.OpaqueRoot(in.name) {
		return false // a cycle, or somebody has to act first
	}
	asked[in.name] = true
	defer delete(asked, in.name)
	return !slices.ContainsFunc(slices.Concat(in.waits, in.ahead), func(w *expression.Unavailable) bool {
		if producer := b.inputs[w.Producer]; producer != nil {
			return !b.comes(producer, asked)
		}
		current := b.State.Unit(w.Producer)
		return current == nil || current.Metadata.Deletion != nil
	})
}

// staysReason is the reason to store for a Unit whose kind would change if its new incarnation could be made. As for other
// waits, the stored text stays while the cause does.
func (b *builder) staysReason(in *unitInput) string {
	because, first := in.blocked+", and stays as long as the new one cannot be made: ", in.ahead[0]
	if stored, ok := strings.CutPrefix(b.State.Blocks[in.name], because); ok && saysSame(stored, first) {
		return because + stored
	}
	return because + first.Error()
}
