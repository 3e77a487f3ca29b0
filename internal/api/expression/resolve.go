package expression

import (
	"errors"
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A Lookup finds the evidence for references. An *Unavailable error makes the Unit wait; any other error fails the command.
type Lookup interface {
	// Receipt returns status.result of the Unit's current Receipt, and the Receipt file's blob ID.
	Receipt(unit string) (Evidence, error)
	// Artifact returns the whole artifact document, and its descriptor's digest.
	Artifact(ref *Reference) (Evidence, error)
	// Promotion returns the spec and blob ID of a promoted Unit. If the pointer is inferred, both Units must have the same kind.
	Promotion(unit string, inferred bool) (Evidence, error)
	// Environment returns {name, …spec} of the Environment as authored.
	Environment() *document.Node
}

// Evidence is a document that references read, with the fingerprint of its version.
type Evidence struct {
	Document    *document.Node
	Fingerprint string
	// Imported is the evidence object of an artifact that a Stack imports, nil for an artifact of this environment.
	Imported *document.Node
	// Artifact, for a promoted Unit, returns one of the artifacts that it had in the promoted state.
	Artifact func(name string) (Evidence, error)
	// Planned is set if Document holds only planned outputs. A pointer waits unless it reaches a value without placeholders.
	Planned bool
	// KeepPartial makes a reference to a partly known value wait for an Assumer instead of taking its dryFallback.
	KeepPartial bool
}

// A Cause is the reason why a reference waits.
type Cause string

// The causes.
const (
	NoReceipt    Cause = "receipt does not exist"
	StaleReceipt Cause = "receipt is stale"
	BadArtifact  Cause = "artifact does not match its descriptor"
	NoPromotion  Cause = "no promotion is active"
	// LapsedPromotion is a recorded promotion whose source was rewritten or removed since. No fallback hides it.
	LapsedPromotion Cause = "promotion is no longer valid"
	// NoImport is an artifact that a Stack imports and that the promoted environment does not have.
	NoImport Cause = "imported artifact is not available"
	// DependencyNotReady is a Unit of spec.dependsOn that has no final desired document.
	DependencyNotReady Cause = "dependency is not ready"
	// NotDeployed is a producer in another environment that has no Receipt for its current desired document.
	NotDeployed Cause = "producer is not deployed"
	// NotPlanned is a value that the producer's plan does not know. It occurs in plans only.
	NotPlanned Cause = "value is known after apply"
)

// Unavailable is the error of a reference whose evidence is not there yet.
type Unavailable struct {
	Reference *Reference
	Cause     Cause
	// Producer is the Unit that must be deployed first, if any.
	Producer string
	// Detail optionally explains the cause.
	Detail string
	// Hint is an optional remedy for reports. It is not stored.
	Hint string
	// Invalid reports that the evidence exists but contradicts its producer. The reference waits for the repair. A dry run that
	// would use its fallback fails instead.
	Invalid bool

	partial bool // see Evidence.KeepPartial
}

// Error returns the reason to store. It has no revision or time, so the same cause always gives the same bytes.
func (u *Unavailable) Error() string {
	s := string(u.Cause)
	if u.Producer != "" {
		s += ": " + u.Producer
	}
	if u.Detail != "" {
		s += " (" + u.Detail + ")"
	}
	return s
}

// A Result is the outcome of resolving templates.
type Result struct {
	// Value is the template with every reference replaced; nil when something waits.
	Value *document.Node
	// Inputs are the fingerprints of the evidence.
	Inputs Inputs
	// Waits are the references without evidence, in document order; empty when Value is complete.
	Waits []*Unavailable
	// Fallbacks are the references that were replaced by their dryFallback.
	Fallbacks []*Reference
	// Assumed are the waiting references that an Assumer resolved.
	Assumed []*Unavailable
}

// Resolve replaces the references in a template. at is its pointer below spec, and own the Unit's qualified name. With dry, a waiting
// reference takes its dryFallback. An error is a *document.Error at the failed reference.
func Resolve(at, own string, n *document.Node, lookup Lookup, dry bool) (Result, error) {
	r := resolver{lookup: lookup, own: own, dry: dry}
	value, err := r.template([]string{at}, n)
	if err != nil {
		return Result{}, err
	}
	result := Result{Value: value, Inputs: r.inputs, Waits: r.waits, Fallbacks: r.fallbacks, Assumed: r.assumed}
	if len(result.Waits) > 0 {
		result.Value = nil
	}
	return result, nil
}

// Draft is a dry Resolve for display only. It replaces unknown values by placeholders such as "(known after apply of network)".
func Draft(at, own string, n *document.Node, lookup Lookup) (*document.Node, error) {
	r := resolver{lookup: lookup, own: own, dry: true, draft: true}
	return r.template([]string{at}, n)
}

type resolver struct {
	lookup    Lookup
	own       string
	dry       bool
	draft     bool // use placeholders for unknown values
	inputs    Inputs
	waits     []*Unavailable
	fallbacks []*Reference
	assumed   []*Unavailable
}

func (r *resolver) template(at []string, n *document.Node) (*document.Node, error) {
	if referenceKind(n) != "" {
		pointer := strings.Join(at, "/")
		ref, err := Parse(pointer, n)
		if err != nil {
			return nil, err
		}
		return r.reference(pointer, ref)
	}
	return n.Rewritten(func(i int, child *document.Node) (*document.Node, error) {
		return r.template(append(at, childToken(n, i)), child)
	})
}

// reference returns the value of a reference, or records a wait and returns nil. Errors after the first wait are postponed until that
// wait is over.
func (r *resolver) reference(at string, ref *Reference) (*document.Node, error) {
	value, err := r.read(at, ref)
	var wait *Unavailable
	switch {
	case err == nil:
		return value, nil
	case errors.As(err, &wait) && wait.Invalid && r.dry && !r.draft && ref.Fallback != nil:
		return nil, errorAt(at, ref.Node, fmt.Sprintf("%s cannot be resolved, because the Receipt or an Artifact of %s is invalid: %s",
			ref, ref.Unit, wait.Detail), "restore it on the observed branch, or deploy the producer again with gitopsctr reconcile --reapply")
	case wait != nil:
		own := *wait
		own.Reference = ref
		if assumed := r.assume(&own); assumed != nil {
			return assumed, nil
		}
		if r.dry && ref.Fallback != nil && !wait.partial && wait.Cause != LapsedPromotion {
			r.fallbacks = append(r.fallbacks, ref)
			return r.template([]string{at}, ref.Fallback)
		}
		if r.draft {
			return document.NewString(unknownText(wait, ref)), nil
		}
		r.waits = append(r.waits, &own)
		return nil, nil
	case len(r.waits) > 0:
		return nil, nil
	}
	if ref.Kind == FromParameter {
		return nil, errorAt(at, ref.Node, "fromParameter is used outside a StackTemplate",
			"only StackTemplates have parameters; write the value, or use another reference")
	}
	// Report errors of other documents at the reference, where the author can act.
	message := strings.ReplaceAll(err.Error(), "\n", "; ")
	fix := ""
	var missing *missingValueError
	if errors.As(err, &missing) {
		fix = missing.fix()
	}
	return nil, errorAt(at, ref.Node, fmt.Sprintf("%s cannot be resolved: %s", ref, message), fix)
}

// unknownText returns the placeholder for an unknown value.
func unknownText(wait *Unavailable, ref *Reference) string {
	if wait.Producer == "" || ref.Kind == FromPromotion {
		return "(not known: " + string(wait.Cause) + ")"
	}
	return "(known after apply of " + wait.Producer + ")"
}

func (r *resolver) read(at string, ref *Reference) (*document.Node, error) {
	switch ref.Kind {
	case FromReceipt:
		e, err := r.lookup.Receipt(ref.Unit)
		if err != nil {
			return nil, err
		}
		return r.valueOf(e, ref.Pointer, &r.inputs.Receipts, ref.Unit, e.Fingerprint)
	case FromArtifact:
		e, err := r.lookup.Artifact(ref)
		if err != nil {
			return nil, err
		}
		key := ref.Unit + "/" + ref.Name
		if e.Imported == nil {
			return r.valueOf(e, ref.Pointer, &r.inputs.Artifacts, key, e.Fingerprint)
		}
		value, err := r.valueOf(e, ref.Pointer, &r.inputs.ImportedArtifacts, key, e.Fingerprint)
		if err == nil {
			r.inputs.ImportedEvidence.set(key, e.Imported)
		}
		return value, err
	case FromPromotion:
		unit, pointer := ref.Unit, ref.Pointer
		if unit == "" {
			unit = r.own
		}
		if !ref.HasPointer {
			pointer = at
		}
		e, err := r.lookup.Promotion(unit, !ref.HasPointer)
		if err == nil && ref.Name != "" {
			e, err = e.Artifact(ref.Name)
		}
		if err != nil {
			return nil, err
		}
		return r.valueOf(e, pointer, &r.inputs.Promotions, unit+"#"+ref.Name+pointer, e.Fingerprint)
	case FromEnvironment:
		return valueAt(r.lookup.Environment(), ref.Pointer)
	}
	return nil, errParameter
}

var errParameter = errors.New("direct Units have no parameters")

func (r *resolver) valueOf(e Evidence, pointer string, into *Fingerprints, key, fingerprint string) (*document.Node, error) {
	if e.Planned {
		if wait := awaitPlanned(e, pointer, key); wait != nil {
			return nil, wait
		}
	}
	value, err := valueAt(e.Document, pointer)
	if err != nil {
		return nil, err
	}
	into.set(key, document.NewString(fingerprint))
	return value, nil
}

// valueAt follows a pointer into evidence.
func valueAt(n *document.Node, pointer string) (*document.Node, error) {
	value, err := n.At(pointer)
	var problem *document.PointerError
	if errors.As(err, &problem) {
		return nil, &missingValueError{problem, n}
	}
	return value, err
}

// A missingValueError reports a pointer that does not resolve in the evidence.
type missingValueError struct {
	*document.PointerError
	in *document.Node
}

// fix lists the available keys. It never shows values.
func (e *missingValueError) fix() string {
	tokens, err := document.ParsePointer(e.Pointer)
	if err != nil || e.Index < 0 || e.Index >= len(tokens) {
		return ""
	}
	at := e.in
	for _, token := range tokens[:e.Index] {
		if at, err = at.At("/" + document.PointerToken(token)); err != nil {
			return ""
		}
	}
	if at == nil || at.Kind != document.Map {
		return ""
	}
	if len(at.Fields()) == 0 {
		return "that mapping is empty"
	}
	const most = 12
	var keys []string
	for _, f := range at.Fields()[:min(len(at.Fields()), most)] {
		keys = append(keys, f.Key)
	}
	if len(at.Fields()) > most {
		keys = append(keys, "…")
	}
	return "available keys: " + strings.Join(keys, ", ")
}
