package observed

import (
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// Evidence looks up Receipts and artifacts for the references of a candidate that is being built. It returns them only if the
// producer has deployed the document that it has in that candidate. So if the candidate changes a producer, its consumers wait for
// the new Receipt instead of reading the old one.
type Evidence struct {
	State *State
	// Candidate returns a producer's document and blob ID, if it has one.
	Candidate func(name string) (u *resource.Unit, blob string, ok bool)
	// Env is the value that fromEnvironment reads: the name and the spec fields of the authored Environment.
	Env *document.Node

	// checked and artifacts cache successful lookups. A failed one may succeed once the candidate has grown.
	checked   map[string]checkedReceipt
	artifacts map[string]expression.Evidence
}

type checkedReceipt struct {
	receipt *Receipt
	unit    *Unit
}

// Environment implements expression.Lookup.
func (e *Evidence) Environment() *document.Node { return e.Env }

// Receipt implements expression.Lookup.
func (e *Evidence) Receipt(name string) (expression.Evidence, error) {
	r, _, err := e.current(name)
	if err != nil {
		return expression.Evidence{}, err
	}
	return expression.Evidence{Document: r.Result, Fingerprint: r.Blob}, nil
}

// current returns the Receipt for the candidate's document of a Unit.
func (e *Evidence) current(name string) (*Receipt, *Unit, error) {
	if e.State.Observed.Revision == "" {
		// The stored reason must not change when the observed branch is created.
		return nil, nil, &expression.Unavailable{Cause: expression.NoReceipt, Producer: name}
	}
	receipt, err := e.State.Receipt(name)
	if err != nil {
		return nil, nil, err
	}
	if receipt == nil {
		return nil, nil, &expression.Unavailable{Cause: expression.NoReceipt, Producer: name}
	}
	producer, blob, ok := e.Candidate(name)
	if !ok || receipt.UnitBlob != blob {
		return nil, nil, &expression.Unavailable{Cause: expression.StaleReceipt, Producer: name}
	}
	if known, ok := e.checked[name]; ok {
		return known.receipt, known.unit, nil
	}
	if attempt, err := e.State.Attempt(name); err != nil {
		return nil, nil, err
	} else if attempt.Invalidates() {
		return nil, nil, &expression.Unavailable{Cause: expression.StaleReceipt, Producer: name}
	}
	u := &Unit{Unit: producer, Name: name, Blob: blob}
	var differs artifactMismatch
	if err := ArtifactsOf(e.State).checkSet(u, receipt); errors.As(err, &differs) {
		return nil, nil, &expression.Unavailable{Cause: expression.BadArtifact, Producer: name, Detail: differs.Error(), Invalid: true}
	} else if err != nil {
		return nil, nil, err
	}
	if e.checked == nil {
		e.checked = map[string]checkedReceipt{}
	}
	e.checked[name] = checkedReceipt{receipt, u}
	return receipt, u, nil
}

// Artifact implements expression.Lookup.
func (e *Evidence) Artifact(ref *expression.Reference) (expression.Evidence, error) {
	wanted := resource.GVK{APIVersion: ref.APIVersion, Kind: ref.ArtifactKind}
	if !resource.IsArtifact(wanted) {
		return expression.Evidence{}, fmt.Errorf("%s is not a supported artifact type", wanted)
	}
	receipt, producer, err := e.current(ref.Unit)
	if err != nil {
		return expression.Evidence{}, err
	}
	kind, _ := resource.UnitKindOf(producer.Kind)
	if declared, ok := kind.Artifacts[ref.Name]; !ok || declared != wanted {
		return expression.Evidence{}, fmt.Errorf("Unit %s (%s) makes no artifact %q of type %s", ref.Unit, producer.Kind, ref.Name, wanted)
	}
	descriptor, _ := receipt.Artifact(ref.Name) // checkSet guarantees it
	key := producer.Blob + " " + receipt.Blob + " " + descriptor.Path
	if known, ok := e.artifacts[key]; ok {
		return known, nil
	}
	doc, err := ArtifactsOf(e.State).value(producer, descriptor)
	var differs artifactMismatch
	switch {
	case errors.As(err, &differs):
		return expression.Evidence{}, &expression.Unavailable{Cause: expression.BadArtifact, Producer: ref.Unit, Detail: differs.Error(), Invalid: true}
	case err != nil:
		return expression.Evidence{}, fmt.Errorf("read %s: %w", e.State.Observed.Ref, err)
	}
	evidence := expression.Evidence{Document: doc, Fingerprint: descriptor.Digest}
	if e.artifacts == nil {
		e.artifacts = map[string]expression.Evidence{}
	}
	e.artifacts[key] = evidence
	return evidence, nil
}
