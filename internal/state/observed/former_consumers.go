package observed

import (
	"slices"
	"strings"
)

// FormerConsumers returns the desired Units that still run with the values of a producer, although their desired documents no longer
// depend on it, sorted. Their next successful deployment or their teardown ends that.
func (s *State) FormerConsumers(producer string) []string {
	s.readersOnce.Do(s.indexPendingReaders)
	var names []string
	for _, name := range append(s.FormerNames(producer), producer) {
		names = append(names, s.pendingReaders[name]...)
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		return name == producer || slices.Contains(s.units[name].producers, producer)
	})
}

// indexPendingReaders finds the producers that each Unit with an undeployed document read in its last deployment.
func (s *State) indexPendingReaders() {
	s.pendingReaders = map[string][]string{}
	for name, u := range s.units {
		receipt, _ := s.LastReceipt(name) // the Unit's status reports an invalid one
		if receipt == nil || receipt.UnitBlob == u.Blob || !u.Reconciles() {
			continue
		}
		for _, producer := range receipt.producers() {
			s.pendingReaders[producer] = append(s.pendingReaders[producer], name)
		}
	}
}

// producers returns the Units whose Receipts, Artifacts or secret outputs the deployment read, unsorted and with duplicates.
func (r *Receipt) producers() []string {
	names := r.Inputs().Producers()
	for key := range r.Deployment.InputGenerations {
		if producer, _, isOutput := strings.Cut(key, outputSeparator); isOutput {
			names = append(names, producer)
		}
	}
	return names
}
