package observed

import (
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A drift repair deploys a Unit again, and may give it a new Receipt and new outputs. Its deployment record then lists the versions
// that the repair has superseded. A consumer that last ran with one of them can thus see that only a repair has changed its input.

// Versions returns every value by which a consumer may have recorded one deployment of a Unit: the blob ID of its Receipt, and the
// numbers that InputGenerations can return for it.
func Versions(producer *Unit, receipt *Receipt) []string {
	d := receipt.Deployment
	numbers := []int64{d.OutputGeneration, outputVersion(producer, receipt, ""), changeVersion(producer, d)}
	for _, f := range receipt.Result.Get("outputs").Fields() {
		numbers = append(numbers, outputVersion(producer, receipt, f.Key))
	}
	versions := []string{receipt.Blob}
	for _, n := range numbers {
		versions = append(versions, strconv.FormatInt(n, 10))
	}
	return versions
}

// ChangedInputs counts the inputs of a document that differ from their producers' current deployments. repaired counts those
// that only drift repairs have changed, and others the rest. then holds the input generations of the Unit's last run, and now
// the current ones.
func (s *State) ChangedInputs(u *resource.Unit, then, now records.Generations) (repaired, others int) {
	count := func(producer, version string) {
		switch receipt := s.ReceiptOf(producer); {
		case receipt != nil && receipt.Blob == version:
		case receipt != nil && slices.Contains(receipt.Deployment.Repaired, version):
			repaired++
		default:
			others++
		}
	}
	for producer, blob := range u.ResolvedInputs().Receipts().All() {
		count(producer, blob)
	}
	for key, generation := range now {
		if producer, _, _ := strings.Cut(strings.TrimSuffix(key, records.RerunSuffix), "#"); then[key] != generation {
			count(producer, strconv.FormatInt(then[key], 10))
		}
	}
	return repaired, others
}

// ReadsRepaired reports whether a Unit reads the Receipt of a producer whose last run was a drift repair.
func (s *State) ReadsRepaired(u *Unit) bool {
	return slices.ContainsFunc(u.ResolvedInputs().Receipts().Keys(), func(producer string) bool {
		receipt := s.ReceiptOf(producer)
		return receipt != nil && len(receipt.Deployment.Repaired) > 0
	})
}

// ReceiptOf returns the Receipt of a producer in any environment, or nil. The producer's own status reports an invalid one.
func (s *State) ReceiptOf(producer string) (receipt *Receipt) {
	if owner, name := s.Locate(producer); owner != nil {
		receipt, _ = owner.Receipt(name)
	}
	return receipt
}
