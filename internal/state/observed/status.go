package observed

import (
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// A Condition is a Unit's reconciliation state.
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

// A Status is a Unit's condition and the reason for it.
type Status struct {
	Unit      string
	Condition Condition
	Reason    reason.List
	// Outdated reports that the condition is due to an outdated input.
	Outdated bool
}

// Status classifies a Unit. An error means that a document cannot be read.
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
	status := func(c Condition, why reason.List) (Status, error) {
		return Status{Unit: name, Condition: c, Reason: why}, nil
	}
	u := s.units[name]
	if u != nil && u.Metadata.Deletion != nil {
		return status(Wait, DeletionPending(u.Metadata))
	}
	if stored, blocked := s.Blocks[name]; blocked {
		return status(Wait, reason.Parse(stored))
	}
	switch {
	case u == nil && s.OpaqueRoot(name):
		return status(Wait, reason.UnreadableDocument.List())
	case u == nil:
		return status(Wait, reason.NotApplied.List())
	case u.HasReferences():
		return status(Wait, reason.NotMaterialized.List())
	}
	if err := s.Desired.CheckPayload(u); err != nil {
		return Status{}, err
	}
	if !u.Reconciles() {
		return status(Materialized, reason.DeliveredExternally.List())
	}
	receipt, err := s.Receipt(name)
	if err != nil {
		return Status{}, err
	}
	switch {
	case receipt == nil:
		return status(Ready, reason.NeverDeployed.List())
	case receipt.UnitBlob == u.Blob:
		var tampered artifactMismatch
		if err := ArtifactsOf(s).Check(u, receipt); errors.As(err, &tampered) {
			return status(Invalid, reason.Text(err.Error()))
		} else if err != nil {
			return Status{}, err
		}
		if attempt, err := s.Attempt(name); err != nil {
			return Status{}, err
		} else if attempt.Invalidates() {
			return status(Ready, reason.UnsuccessfulRun.List())
		}
		if deferred := receipt.Deployment.Deferred; deferred != "" {
			return status(Ready, reason.Text(deferred))
		}
		return status(Clean, reason.Current.List())
	}
	return status(Ready, reason.ChangedSinceDeployment.List())
}

// DeletionPending returns the reason of a Unit that is marked for deletion.
func DeletionPending(m resource.Metadata) reason.List {
	return reason.List{{Kind: reason.DeletionPending, UID: m.UID, Generation: m.Deletion.Generation}}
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
