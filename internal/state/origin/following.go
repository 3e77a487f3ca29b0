package origin

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A rollback restores one service. The consumers in other services follow it: they keep their
// releases, and take the outputs that the service has afterwards.

// crossesServices reports whether a consumer and its producer are in different services of the environment.
func (s Set) crossesServices(consumer, producer string) bool {
	return !resource.IsExternal(producer) && s.state.ServiceUnits.Separates(consumer, producer)
}

// Followed returns the restored Units that other services follow, sorted.
func (s Set) Followed() []string {
	if len(s.holds) == 0 {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(s.state.Names()), func(unit string) bool { return !s.Hold(unit).Restored() })
}

// vanished reports whether the rollback of another service has removed the output that a reference reads.
func (s Set) vanished(consumer string, ref *expression.Reference) bool {
	if ref.Kind != expression.FromReceipt || !s.crossesServices(consumer, ref.Unit) || !s.Hold(ref.Unit).Restored() {
		return false
	}
	receipt, _ := s.state.Receipt(ref.Unit) // the producer's status reports an invalid one
	if receipt == nil {
		return false
	}
	_, err := ref.ValueIn(receipt.Result)
	return err != nil
}

// follows reports whether a Unit's next run differs from its last complete one only in inputs that rollbacks have changed.
func (s Set) follows(ctx context.Context, unit string) bool {
	u := s.state.Unit(unit)
	if len(s.holds) == 0 || u == nil {
		return false
	}
	receipt, _ := s.state.Receipt(unit) // the Unit's status reports both errors
	generations, err := s.state.InputGenerations(u)
	if receipt == nil || receipt.Deployment.Deferred != "" || err != nil {
		return false
	}
	known := map[string]bool{}
	took, edited := s.changesSince(ctx, u, receipt.DesiredRevision, known)
	for key, generation := range generations {
		if generation == receipt.Deployment.InputGenerations[key] {
			continue
		}
		producer, _, _ := strings.Cut(strings.TrimSuffix(key, records.RerunSuffix), "#")
		if !s.passesRollbackOn(ctx, producer, known) {
			return false
		}
		took = true
	}
	return took && !edited
}

// passesRollbackOn reports whether a producer's outputs result from a rollback: it is as restored, or has changed since a rollback only by
// following it. known caches the answers, and stops the recursion in a cycle.
func (s Set) passesRollbackOn(ctx context.Context, producer string, known map[string]bool) bool {
	u := s.state.Unit(producer)
	if passes, seen := known[producer]; seen || u == nil {
		return passes
	}
	known[producer] = false
	followed := func(rollback holds.Hold) bool {
		took, edited := s.changesSince(ctx, u, rollback.From, known)
		return took && !edited
	}
	known[producer] = s.asRestored(ctx, producer, map[string]bool{}) || slices.ContainsFunc(s.holds.Where(holds.Hold.IsRollback), followed)
	return known[producer]
}

// changesSince compares a Unit with its document at an earlier desired commit. took reports that it has read new results of a rollback.
// edited reports that it differs in anything else, or cannot be compared.
func (s Set) changesSince(ctx context.Context, u *observed.Unit, revision string, known map[string]bool) (took, edited bool) {
	tree, err := s.reader.History.Tree(ctx, revision)
	if err != nil {
		return false, true
	}
	then := observed.UnitIn(tree, u.Name)
	if then == nil || then.Metadata.UID != u.Metadata.UID || u.Metadata.Deletion != nil {
		return false, true
	}
	fromRollback := func(producer string) bool { return s.passesRollbackOn(ctx, producer, known) }
	same := references.Read(tree, u.Name, then.Spec).EqualExcept(then.Spec, u.Spec, func(ref *expression.Reference) bool {
		took = true
		return s.Recorded(u).Has(ref) && fromRollback(ref.Unit)
	})
	return took || slices.ContainsFunc(readAgain(then, u.Unit), fromRollback), !same
}

// readAgain returns the producers whose Receipts or Artifacts two documents of a Unit have read in different versions.
func readAgain(then, now *resource.Unit) []string {
	before, after := then.ResolvedInputs(), now.ResolvedInputs()
	producers := before.Receipts().ChangedIn(after.Receipts())
	for _, artifact := range before.Artifacts().ChangedIn(after.Artifacts()) {
		producers = append(producers, path.Dir(artifact))
	}
	return producers
}
