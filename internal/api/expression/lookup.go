package expression

import "github.com/gitopsctr/gitopsctr/internal/api/document"

// A Lookup finds the evidence for references: the documents that they read. If a method returns an *Unavailable, the Unit waits. Any
// other error fails the command.
type Lookup interface {
	// Receipt returns status.result of the Unit's current Receipt, and the Receipt file's blob ID.
	Receipt(unit string) (Evidence, error)
	// Artifact returns the whole artifact document, and its descriptor's digest.
	Artifact(ref *Reference) (Evidence, error)
	// Promotion returns the spec and blob ID of a Unit in the source environment of a promotion. inferred is set if the reference has no
	// pointer, and therefore reads the same place in that spec as it has in its own. Both Units must then have the same kind.
	Promotion(unit string, inferred bool) (Evidence, error)
	// Environment returns the value that fromEnvironment reads: the Environment's name and the fields of its spec.
	Environment() *document.Node
}

// Evidence is a document that references read, with the fingerprint of its version.
type Evidence struct {
	Document    *document.Node
	Fingerprint string
	// Kept has the values that the producer no longer has, by the JSON Pointer of the field that keeps each. They count even if the lookup
	// returns an error.
	Kept map[string]Kept
	// Imported records where an artifact that a Stack imports came from. It is nil for an artifact of this environment.
	Imported *document.Node
	// Artifact is set for a promoted Unit. It returns an artifact that the Unit had in the promoted state.
	Artifact func(name string) (Evidence, error)
	// Planned is set if Document comes from a plan instead of a Receipt. A reference then waits unless its value is fully known.
	Planned bool
	// KeepPartial applies to a planned list or mapping of which only some parts are known. A reference to it then does not take its
	// dryFallback, which would discard the known parts. It waits unless an Assumer completes the value.
	KeepPartial bool
}

// Lacks reports whether the evidence shows that a reference has no value. A planned result shows that only within the outputs that it has.
func (e Evidence) Lacks(ref *Reference) bool {
	if e.Planned {
		value := PlannedAt(e.Document, ref.Pointer)
		return LacksPlanned(e.Document, ref.Pointer) || (value != nil && ref.Refuses(value))
	}
	_, err := ref.ValueIn(e.Document)
	return err != nil
}

// Kept is the value that a reference took from an earlier version of its evidence. It is formatted already.
type Kept struct {
	Value *document.Node
	// Image is the uri of the image whose digest or tag the value is, or nil.
	Image *document.Node
}

// A Cause is the reason why a reference waits.
type Cause string

// The causes.
const (
	NoReceipt    Cause = "receipt does not exist"
	StaleReceipt Cause = "receipt is stale"
	BadArtifact  Cause = "artifact does not match its descriptor"
	NoPromotion  Cause = "no promotion is active"
	// LapsedPromotion means that the source of the recorded promotion was rewritten or removed. A dryFallback is not used then.
	LapsedPromotion Cause = "promotion is no longer valid"
	// NoImport means that a Stack imports an artifact that the source environment of the promotion does not have.
	NoImport Cause = "imported artifact is not available"
	// DependencyNotReady means that a Unit in spec.dependsOn has no final desired document yet.
	DependencyNotReady Cause = "dependency is not ready"
	// DependencyNotDeployed means that external manifests wait for the Receipt of a dependency.
	DependencyNotDeployed Cause = "dependency is not deployed"
	// OnHold means that a hold was placed on external manifests while they waited.
	OnHold Cause = "a hold stops its manifests"
	// NotPromoted means that the last promotion lacks a Unit which a later one may bring. It occurs only in previews.
	NotPromoted Cause = "value has not been promoted yet"
	// NotDeployed means that a producer in another environment has no Receipt for its current desired document.
	NotDeployed Cause = "producer is not deployed"
	// OutputRolledBack means that a producer in another service was rolled back to a version without the output.
	OutputRolledBack Cause = "output is missing after a rollback"
	// OutputRemoved means that a producer has removed the output since the consumer's document was published.
	OutputRemoved Cause = "output was removed"
	// NotPlanned means that the producer's plan does not know the value. It occurs only in plans.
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
	// Invalid reports that the evidence exists but contradicts its producer. The reference waits until the evidence is repaired. A dry
	// run fails instead of using the dryFallback.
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
