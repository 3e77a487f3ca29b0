package observed

import (
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// An Observation relates evidence to its desired Unit.
type Observation string

// The observations.
const (
	Missing       Observation = "MISSING" // a Unit without Receipt
	Current       Observation = "CURRENT"
	Stale         Observation = "STALE"
	Orphan        Observation = "ORPHAN"  // evidence without Unit
	NotApplicable Observation = "N/A"     // a Unit that is never observed
	Unknown       Observation = "UNKNOWN" // the Unit, or the evidence, cannot be read or contradicts itself
)

// Observation compares a Unit's Receipt with its desired document. A Receipt is also stale after a later unsuccessful run.
func (s *State) Observation(name string) (Observation, error) {
	receipt, err := s.Receipt(name)
	if err != nil {
		return Unknown, err
	}
	u := s.units[name]
	switch {
	case receipt == nil:
		return Missing, nil
	case u == nil:
		return Orphan, nil
	case receipt.Subject.APIVersion != resource.UnitAPI, receipt.Subject.Kind != u.Kind, receipt.Subject.Name != u.Metadata.Name:
		return Unknown, fmt.Errorf("read %s: %w", s.Observed.Ref, &document.Error{File: receipt.Path, Pointer: "/spec/subject",
			Message: fmt.Sprintf("is about the %s %q, but the Unit there is the %s %q", receipt.Subject.Kind,
				receipt.Subject.Name, u.Kind, u.Metadata.Name)})
	}
	switch deployed, err := s.Deployed(name, u.Blob); {
	case err != nil:
		return Unknown, err
	case deployed:
		return Current, nil
	}
	return Stale, nil
}

// Observation is State.Observation, or Unknown for an unreadable Unit.
func (v *Scan) Observation(name string) (Observation, error) {
	if v.unreadable[name] {
		return Unknown, nil
	}
	return v.State.Observation(name)
}

// A UnitState combines a Unit's observation and status.
type UnitState struct {
	Observation Observation
	Status
}

// UnitState classifies a desired Unit. The observation is valid even with an error.
func (v *Scan) UnitState(name string) (UnitState, error) {
	observation, err := v.State.Observation(name)
	if err != nil {
		return UnitState{Observation: observation}, err
	}
	status, err := v.Status(name)
	if err != nil {
		return UnitState{Observation: observation}, err
	}
	if status.Condition == Invalid {
		return UnitState{observation, status}, errors.New(status.Reason.String())
	}
	if status.Condition == Materialized {
		observation = NotApplicable
	}
	return UnitState{observation, status}, nil
}

// Conditions counts the desired Units by condition. An opaque cleanup root waits.
func (v *Scan) Conditions() (map[Condition]int, error) {
	counts := map[Condition]int{}
	local := map[string]string{}
	for _, name := range v.Names() {
		status, err := v.Status(name)
		if err != nil {
			return nil, err
		}
		if status.Condition == Invalid {
			return nil, errors.New(status.Reason.String())
		}
		counts[status.Condition]++
		local[v.units[name].Metadata.Name] = v.units[name].Path
	}
	for _, name := range v.opaque {
		if other := local[name]; other != "" {
			return nil, fmt.Errorf("read %s: the cleanup root %q has the name of another Unit, %s", v.Desired.Ref, name, other)
		}
		local[name] = resource.CleanupPath + "/" + name
		counts[Wait]++
	}
	return counts, nil
}
