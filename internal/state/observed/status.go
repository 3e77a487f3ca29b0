package observed

import (
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A Condition is a Unit's reconciliation state (docs/spec/reconcile.md, section 2.1).
type Condition string

// The conditions.
const (
	Clean        Condition = "CLEAN"
	Ready        Condition = "READY"
	Wait         Condition = "WAIT"
	Materialized Condition = "MATERIALIZED"
	// Invalid is a Unit whose artifacts were changed after its Receipt was written.
	Invalid Condition = "INVALID"
)

// The reasons for Units without a desired document.
const (
	reasonNotApplied = "not applied to this environment yet"
	reasonOpaque     = "its desired document could not be read"
)

// These reasons are part of the output format (docs/spec/inspection.md, section 4.3).
const (
	reasonNotMaterialized = "desired inputs are not materialized"
	reasonExternal        = "desired payload is published for external delivery"
	reasonNoReceipt       = "no observation receipt"
	reasonCurrent         = "observation matches desired state"
	reasonChanged         = "desired inputs changed since its last receipt"
	reasonAttempted       = "a run since its last receipt has not succeeded"
)

// A Status is a Unit's condition and the reason for it.
type Status struct {
	Unit      string
	Condition Condition
	Reason    string
	// Outdated reports that the condition is due to an outdated input.
	Outdated bool
}

// Status classifies a Unit (docs/spec/reconcile.md, section 2.1). An error means that a document cannot be read.
func (s *State) Status(name string) (Status, error) {
	s.statusMu.Lock()
	known, ok := s.statuses[name]
	s.statusMu.Unlock()
	if ok {
		return withOutdated(s, known), nil
	}
	status, err := s.classify(name)
	if err != nil {
		return withOutdated(s, status), err
	}
	s.statusMu.Lock()
	defer s.statusMu.Unlock()
	if s.statuses == nil {
		s.statuses = map[string]Status{}
	}
	s.statuses[name] = status
	return withOutdated(s, status), nil
}

// classify computes a Unit's status from its own document and evidence, without regard to outdated inputs.
func (s *State) classify(name string) (Status, error) {
	status := func(c Condition, reason string) (Status, error) {
		return Status{Unit: name, Condition: c, Reason: reason}, nil
	}
	u := s.units[name]
	if u != nil && u.Metadata.Deletion != nil {
		return status(Wait, fmt.Sprintf("deletion pending finalization (UID %s, generation %d)", u.Metadata.UID,
			u.Metadata.Deletion.Generation))
	}
	if reason, blocked := s.Blocks[name]; blocked {
		return status(Wait, reason)
	}
	switch {
	case u == nil && s.OpaqueRoot(name):
		return status(Wait, reasonOpaque)
	case u == nil:
		return status(Wait, reasonNotApplied)
	case u.HasReferences():
		return status(Wait, reasonNotMaterialized)
	}
	if err := s.Desired.CheckPayload(u); err != nil {
		return Status{}, err
	}
	if kind, _ := resource.UnitKindOf(u.Kind); !kind.Reconciles(u.Spec) {
		return status(Materialized, reasonExternal)
	}
	receipt, err := s.Receipt(name)
	if err != nil {
		return Status{}, err
	}
	switch {
	case receipt == nil:
		return status(Ready, reasonNoReceipt)
	case receipt.UnitBlob == u.Blob:
		var tampered artifactMismatch
		if err := ArtifactsOf(s).Check(u, receipt); errors.As(err, &tampered) {
			return status(Invalid, err.Error())
		} else if err != nil {
			return Status{}, err
		}
		if attempt, err := s.Attempt(name); err != nil {
			return Status{}, err
		} else if attempt.Invalidates() {
			return status(Ready, reasonAttempted)
		}
		if deferred := receipt.Deployment.Deferred; deferred != "" {
			return status(Ready, deferred)
		}
		return status(Clean, reasonCurrent)
	}
	return status(Ready, reasonChanged)
}

// Statuses classifies the named Units, the opaque cleanup roots and the marked Units, each once.
func (s *State) Statuses(names []string) ([]Status, error) {
	seen := map[string]bool{}
	var out []Status
	for _, name := range slices.Concat(names, s.opaque, s.Deleting()) {
		if seen[name] {
			continue
		}
		seen[name] = true
		status, err := s.Status(name)
		if err != nil {
			return nil, err
		}
		out = append(out, status)
	}
	return out, nil
}
