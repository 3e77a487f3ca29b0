package expression

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// Placeholder stands for a value that is known only after an apply. It occurs in plans, and is never published. It is a valid DNS
// label, so that most charts and API servers accept it.
const Placeholder = "gitopsctr-known-after-apply"

// An Assumer supplies a substitute for a value that is not available yet, such as the producer's last output, so that the consumer can
// still be planned. A Lookup may implement it.
type Assumer interface {
	// Assume returns evidence whose Document is the plain value of the reference. It returns false if the reference has to wait.
	Assume(ref *Reference) (Evidence, bool)
}

// Placeholders returns the JSON Pointers of the placeholders in a value.
func Placeholders(n *document.Node) []string {
	return n.Find(func(value *document.Node) bool { return value.Str() == Placeholder })
}

// PlannedAt returns the value at a pointer in a planned result, or nil if there is none. If a parent of that place is a Placeholder, it
// returns the placeholder: when /outputs/db is unknown, so is /outputs/db/host.
func PlannedAt(result *document.Node, pointer string) *document.Node {
	for at := pointer; result != nil && at != ""; at = at[:strings.LastIndexByte(at, '/')] {
		value, err := result.At(at)
		if err != nil {
			continue // a parent may be a placeholder
		}
		if at == pointer || value.Str() == Placeholder {
			return value
		}
	}
	return nil
}

// LacksPlanned reports whether a planned result has the output that a pointer leads into, and nothing at that pointer.
func LacksPlanned(result *document.Node, pointer string) bool {
	tokens, _ := document.ParsePointer(pointer) // an invalid one has no tokens
	inKnownOutput := len(tokens) > 2 && tokens[0] == "outputs" && result.Get("outputs").Has(tokens[1])
	return inKnownOutput && PlannedAt(result, pointer) == nil
}

// AbsentError returns the error of a reference whose value a planned result lacks. It is the one that the producer's Receipt will cause.
func AbsentError(ref *Reference, result *document.Node) error {
	_, err := ref.ValueIn(result)
	return resolveError(ref.At, ref, err)
}

// awaitPlanned returns the reason to wait if a producer's plan does not fully know the value of a reference. Otherwise it returns nil. A
// plan counts as evidence only for single outputs, so a pointer to /outputs or to the whole result always waits.
func awaitPlanned(e Evidence, ref *Reference) *Unavailable {
	value := PlannedAt(e.Document, ref.Pointer)
	withinOutput := strings.Count(ref.Pointer, "/") >= 2 // as in /outputs/id
	if value != nil && withinOutput && len(Placeholders(value)) == 0 && !ref.Refuses(value) {
		return nil
	}
	hasChildren := len(value.Items())+len(value.Fields()) > 0
	return &Unavailable{Cause: NotPlanned, Producer: ref.Unit, partial: e.KeepPartial && hasChildren}
}

// assume returns the value that the lookup assumes for a waiting reference, or nil.
func (r *resolver) assume(wait *Unavailable) *document.Node {
	ref := wait.Reference
	assumer, ok := r.lookup.(Assumer)
	if !ok || !ref.ReadsProducer() {
		return nil
	}
	e, ok := assumer.Assume(ref)
	if !ok {
		return nil
	}
	value, err := ref.formatted(e.Document)
	if err != nil || (r.draft && len(Placeholders(value)) > 0) {
		return nil
	}
	if ref.Kind == FromReceipt {
		r.inputs.Receipts.set(ref.Unit, document.NewString(e.Fingerprint))
	} else {
		r.inputs.Artifacts.set(ref.Unit+"/"+ref.Name, document.NewString(e.Fingerprint))
	}
	r.assumed = append(r.assumed, wait)
	return value
}
