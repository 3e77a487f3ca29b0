package observed

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// FormerNames returns the earlier names of a renamed Unit, newest first. A name that another Unit has taken since is left out.
func (s *State) FormerNames(name string) []string {
	u := s.units[name]
	if u == nil {
		return nil
	}
	return slices.DeleteFunc(u.Metadata.FormerNames(), func(former string) bool { return s.units[former] != nil })
}

// LocateProducer is Locate for a producer that a desired document names, and follows its renames. A consumer that waits, is frozen or
// was not among the documents keeps its desired document, which then has an earlier name of the producer.
func (s *State) LocateProducer(producer string) (owner *State, unit string) {
	owner, unit = s.Locate(producer)
	if owner == nil || owner.Unit(unit) != nil {
		return owner, unit
	}
	for _, name := range owner.Names() {
		if slices.Contains(owner.FormerNames(name), unit) {
			return owner, name
		}
	}
	return owner, unit
}

// PresentName returns the name of the Unit that LocateProducer finds, with its environment if that is another one.
func (s *State) PresentName(producer string) string {
	environment, _ := resource.SplitExternal(producer)
	_, unit := s.LocateProducer(producer)
	return resource.ExternalName(environment, unit)
}

// Predecessors returns the FormerNames of a Unit until it has a Receipt of its own. Its last runs are recorded under these names.
func (s *State) Predecessors(name string) []string {
	if s.receipts[name] != nil {
		return nil
	}
	return s.FormerNames(name)
}

// LastReceipt returns a Unit's Receipt, or nil. For a renamed Unit that has none yet, it returns the Receipt of an earlier name.
func (s *State) LastReceipt(name string) (*Receipt, error) {
	for _, former := range s.Predecessors(name) {
		receipt, err := s.Receipt(former)
		if err != nil {
			return nil, err
		}
		if receipt != nil {
			inherited := *receipt
			inherited.Deployment, err = ReadDeployment(s.Observed.Tree, former, AnyUID)
			return &inherited, err
		}
	}
	return s.Receipt(name)
}

// LastAttempt returns a Unit's attempt record, or else that of the first predecessor that has one, or nil.
func LastAttempt(tree Tree, name string, predecessors []string) (*records.Attempt, error) {
	for _, name := range append([]string{name}, predecessors...) {
		if attempt, err := ReadAttempt(tree, name); attempt != nil || err != nil {
			return attempt, err
		}
	}
	return nil, nil
}
