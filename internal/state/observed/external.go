package observed

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// External holds a State's producers and consumers in other environments. Its maps are replaced, never modified.
type External struct {
	// Producers holds the state of each producer's environment, by the producer's external name.
	Producers map[string]*State
	// Consumers holds the external names of each Unit's consumers, sorted. It is nil until they are read.
	Consumers map[string][]string
}

// External returns the producers and consumers in other environments that the State has.
func (s *State) External() External { return s.external }

// WithExternal returns the State with other producers and consumers in other environments.
func (s *State) WithExternal(e External) *State {
	next := *s
	next.external = e
	return &next
}

// Locate returns the state that holds a Unit, and the Unit's name there. The state is nil if its environment has not been read.
func (s *State) Locate(name string) (owner *State, unit string) {
	environment, unit := resource.SplitExternal(name)
	if environment == "" {
		return s, unit
	}
	return s.External().Producers[name], unit
}

// ExternalProducers returns the Units of other environments that the desired Units read, sorted.
func (s *State) ExternalProducers() []string {
	var names []string
	for _, u := range s.units {
		names = append(names, u.ExternalProducers()...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// ExternalConsumers returns the Units of other environments that read a Unit under its present or an earlier name, sorted.
func (s *State) ExternalConsumers(name string) []string {
	var names []string
	for _, readAs := range append(s.FormerNames(name), name) {
		names = append(names, s.external.Consumers[readAs]...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// DeployedReceipt returns the Receipt that consumers in other environments may read. It is nil if the Unit is unknown, is being
// deleted or has not deployed its current document.
func (s *State) DeployedReceipt(name string) (*Receipt, error) {
	owner, unit := s.Locate(name)
	if owner == nil || owner.Unit(unit) == nil || owner.Unit(unit).Metadata.Deletion != nil {
		return nil, nil
	}
	if deployed, err := owner.Deployed(unit, owner.Unit(unit).Blob); !deployed {
		return nil, err
	}
	return owner.Receipt(unit)
}

// Receipts returns the blob ID of the Receipt of each deployed producer that has been read.
func (e External) Receipts() (records.ExternalReceipts, error) {
	receipts := records.ExternalReceipts{}
	for name, owner := range e.Producers {
		_, unit := resource.SplitExternal(name)
		receipt, err := owner.DeployedReceipt(unit)
		if err != nil {
			return nil, err
		}
		if receipt != nil {
			receipts[name] = receipt.Blob
		}
	}
	return receipts, nil
}
