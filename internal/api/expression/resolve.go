package expression

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// A Result is the outcome of Resolve: either a complete value, or the references that have no value.
type Result struct {
	// Value is the template with every reference replaced; nil when something waits or is missing.
	Value *document.Node
	// Inputs are the fingerprints of the evidence.
	Inputs Inputs
	// Waits are the references without evidence, in document order; empty when Value is complete.
	Waits []*Unavailable
	// Missing are the references whose producer's evidence lacks their value, in document order. The caller must report or excuse them.
	Missing []MissingValue
	// Fallbacks are the references that were replaced by their dryFallback.
	Fallbacks []*Reference
	// Assumed are the references that would wait, but took a value from an Assumer.
	Assumed []*Unavailable
}

// Resolve replaces the references in n, a part of a Unit's authored spec, with their values. The builder calls it to make the desired
// Unit. For example, {fromReceipt: {unit: net, pointer: /outputs/id}} becomes the output id in the Receipt of the Unit net. That Receipt
// is the evidence, net is the producer, and the Unit with the reference is the consumer. If net has not been deployed yet, the reference
// waits, which is not an error.
//
// at is the JSON Pointer of n below spec, and consumer is the Unit's qualified name. If dry is set, a reference whose evidence is
// unavailable takes its dryFallback. An error is a *document.Error that is located at the failed reference.
func Resolve(at, consumer string, n *document.Node, lookup Lookup, dry bool) (Result, error) {
	r := resolver{lookup: lookup, consumer: consumer, dry: dry}
	value, err := r.template([]string{at}, n)
	if err != nil {
		return Result{}, err
	}
	result := Result{Value: value, Inputs: r.inputs, Waits: r.waits, Missing: r.missing, Fallbacks: r.fallbacks, Assumed: r.assumed}
	if len(result.Waits)+len(result.Missing) > 0 {
		result.Value = nil
	}
	return result, nil
}

// Draft is a dry Resolve for display only. It replaces unknown values by placeholders such as "(known after apply of network)".
func Draft(at, consumer string, n *document.Node, lookup Lookup) (*document.Node, error) {
	r := resolver{lookup: lookup, consumer: consumer, dry: true, draft: true}
	return r.template([]string{at}, n)
}

// A resolver holds the state of one call of Resolve or Draft.
type resolver struct {
	lookup   Lookup
	consumer string // the qualified name of the Unit that has the references
	dry      bool   // use dryFallback for unavailable values
	draft    bool   // use placeholders for unknown values
	// formattedBytes is the size of the strings that formats have built so far.
	formattedBytes int

	// The remaining fields are collected for the Result.
	inputs    Inputs
	waits     []*Unavailable
	missing   []MissingValue
	fallbacks []*Reference
	assumed   []*Unavailable
}

// template returns n with all references replaced. at holds the parts of the JSON Pointer of n.
func (r *resolver) template(at []string, n *document.Node) (*document.Node, error) {
	if referenceKind(n) != "" {
		pointer := strings.Join(at, "/")
		ref, err := Parse(pointer, n)
		if err != nil {
			return nil, err
		}
		value, err := r.reference(pointer, ref)
		if ref.Format != "" {
			r.formattedBytes += len(value.Str())
		}
		if r.formattedBytes > document.MaxSize {
			return nil, resolveError(pointer, ref, formatSizeError())
		}
		return value, err
	}
	return n.Rewritten(func(i int, child *document.Node) (*document.Node, error) {
		return r.template(append(at, n.ChildToken(i)), child)
	})
}

// reference returns the value of a reference. If the reference has to wait or its value is missing, it records that and returns nil.
func (r *resolver) reference(at string, ref *Reference) (*document.Node, error) {
	if ref.Format != "" {
		r.inputs.Formats.set(at, document.NewString(document.Digest(document.NewString(ref.Format))))
	}
	value, err := r.read(at, ref)
	var wait *Unavailable
	var missing *missingValueError
	switch {
	case errors.As(err, &wait):
		return r.substituteOrWait(at, ref, wait)
	case errors.As(err, &missing) && ref.ReadsProducer() && !missing.imported:
		if r.draft {
			return document.NewString(unknownText(&Unavailable{Producer: ref.Unit}, ref)), nil
		}
		r.missing = append(r.missing, MissingValue{Reference: ref, Err: resolveError(at, ref, err)})
		return nil, nil
	case err != nil:
		return nil, resolveError(at, ref, err)
	}
	return value, nil
}

// substituteOrWait handles a reference whose evidence is unavailable. It tries an assumed value, then the dryFallback, and then the
// text for a draft. If none of them applies, it records the wait and returns nil.
func (r *resolver) substituteOrWait(at string, ref *Reference, wait *Unavailable) (*document.Node, error) {
	hasFallback := r.dry && ref.Fallback != nil
	if wait.Invalid && hasFallback && !r.draft {
		return nil, errorAt(at, ref.Node, fmt.Sprintf("%s cannot be resolved, because the Receipt or an Artifact of %s is invalid: %s",
			ref, ref.Unit, wait.Detail), "restore it on the observed branch, or deploy the producer again with "+
			remedy.Remedy{Operation: remedy.Reapply, Name: ref.Unit}.Command())
	}
	waiting := *wait
	waiting.Reference = ref
	if assumed := r.assume(&waiting); assumed != nil {
		return assumed, nil
	}
	fallbackAllowed := !wait.partial && wait.Cause != LapsedPromotion
	if hasFallback && fallbackAllowed {
		r.fallbacks = append(r.fallbacks, ref)
		return r.fallback(at, ref)
	}
	if r.draft {
		return document.NewString(unknownText(wait, ref)), nil
	}
	r.waits = append(r.waits, &waiting)
	return nil, nil
}

// fallback returns the value of a reference that takes its dryFallback, or nil if a reference in that waits.
func (r *resolver) fallback(at string, ref *Reference) (*document.Node, error) {
	value, err := r.template([]string{at}, ref.Fallback)
	if value == nil || err != nil {
		return nil, err
	}
	if value, err = ref.formatted(value); err != nil {
		return nil, resolveError(at, ref, err)
	}
	return value, nil
}

// resolveError returns the error for a reference that could not be read. The error is located at the reference, where the author can
// act, even if its cause is in another document.
func resolveError(at string, ref *Reference, err error) error {
	if ref.Kind == FromParameter {
		return errorAt(at, ref.Node, "fromParameter is used outside a StackTemplate",
			"only StackTemplates have parameters; write the value, or use another reference")
	}
	message := strings.ReplaceAll(err.Error(), "\n", "; ")
	fix := ""
	if missing, ok := errors.AsType[*missingValueError](err); ok {
		fix = missing.fix
	}
	return errorAt(at, ref.Node, fmt.Sprintf("%s cannot be resolved: %s", ref, message), fix)
}

// unknownText returns the placeholder for an unknown value.
func unknownText(wait *Unavailable, ref *Reference) string {
	if wait.Producer == "" || ref.Kind == FromPromotion {
		return "(not known: " + string(wait.Cause) + ")"
	}
	return "(known after apply of " + wait.Producer + ")"
}

// read looks up the value of a reference and records the fingerprint of its evidence.
func (r *resolver) read(at string, ref *Reference) (*document.Node, error) {
	switch ref.Kind {
	case FromReceipt:
		return r.readReceipt(at, ref)
	case FromArtifact:
		return r.readArtifact(at, ref)
	case FromPromotion:
		return r.readPromotion(at, ref)
	case FromEnvironment:
		return valueAt(r.lookup.Environment(), ref.Pointer)
	}
	return nil, errParameter
}

var errParameter = errors.New("direct Units have no parameters")

func (r *resolver) readReceipt(at string, ref *Reference) (*document.Node, error) {
	evidence, err := r.lookup.Receipt(ref.Unit)
	if kept, ok := evidence.Kept[at]; ok {
		r.inputs.Receipts.set(ref.Unit, document.NewString(evidence.Fingerprint))
		return kept.Value, nil
	}
	if err != nil {
		return nil, err
	}
	if evidence.Planned {
		if wait := awaitPlanned(evidence, ref); wait != nil {
			return nil, wait
		}
	}
	return readEvidence(evidence, ref, &r.inputs.Receipts, ref.Unit)
}

func (r *resolver) readArtifact(at string, ref *Reference) (*document.Node, error) {
	key := ref.Unit + "/" + ref.Name
	evidence, err := r.lookup.Artifact(ref)
	if kept, ok := evidence.Kept[at]; ok {
		r.inputs.Artifacts.set(key, document.NewString(evidence.Fingerprint))
		if kept.Image != nil {
			r.inputs.Images.set(at, kept.Image)
		}
		return kept.Value, nil
	}
	if err != nil {
		return nil, err
	}
	if evidence.Imported == nil {
		return r.readArtifactValue(at, evidence, ref, &r.inputs.Artifacts, key)
	}
	value, err := r.readArtifactValue(at, evidence, ref, &r.inputs.ImportedArtifacts, key)
	if missing, ok := errors.AsType[*missingValueError](err); ok {
		missing.imported = true
	}
	if err != nil {
		return nil, err
	}
	r.inputs.ImportedEvidence.set(key, evidence.Imported)
	return value, nil
}

// readPromotion reads a fromPromotion. Its unit defaults to the consumer's name, and its pointer to the position of the reference.
func (r *resolver) readPromotion(at string, ref *Reference) (*document.Node, error) {
	unit := cmp.Or(ref.Unit, r.consumer)
	pointer := ref.Pointer
	if !ref.HasPointer {
		pointer = at
	}
	evidence, err := r.lookup.Promotion(unit, !ref.HasPointer)
	if err != nil {
		return nil, err
	}
	key := unit + "#" + ref.Name + pointer
	if ref.Name == "" {
		r.inheritImages(at, evidence.Document, pointer)
		return readEvidence(evidence, &Reference{Pointer: pointer}, &r.inputs.Promotions, key)
	}
	evidence, err = evidence.Artifact(ref.Name)
	if err != nil {
		return nil, err
	}
	return r.readArtifactValue(at, evidence, ref, &r.inputs.Promotions, key)
}

// readEvidence returns the value of a reference, and records the evidence's fingerprint under key.
func readEvidence(evidence Evidence, ref *Reference, fingerprints *Fingerprints, key string) (*document.Node, error) {
	value, err := ref.ValueIn(evidence.Document)
	if err != nil {
		return nil, err
	}
	fingerprints.set(key, document.NewString(evidence.Fingerprint))
	return value, nil
}
