package origin

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A Link says whether a consumer takes the new values of a producer.
type Link int

// The links.
const (
	// Live means that the consumer takes each new value, under the usual review.
	Live Link = iota
	// Restored means that both Units were restored, and the consumer takes the values that the producer has after its rollback. They
	// are part of the rollback, and need no review.
	Restored
	// Rebuilt means that both Units were rolled back, and the consumer keeps the restored Artifact. If the producer builds it again,
	// applying the documents may bring the new one.
	Rebuilt
	// Pinned means that the consumer keeps its value until the hold is lifted.
	Pinned
)

// LinkOf returns the link of one of a consumer's references. Values that no producer supplies are part of the consumer's definition,
// and so are pinned.
func (s Set) LinkOf(ctx context.Context, consumer *observed.Unit, ref *expression.Reference) Link {
	if !ref.ReadsProducer() || s.vanished(consumer.Name, ref) {
		return Pinned
	}
	link := s.Link(ctx, consumer, ref.Unit, ref.Kind)
	if link == Pinned && s.takesAddress(ctx, consumer, ref) {
		return Live
	}
	return link
}

// Link returns the link between a consumer and a producer, for references of the kind FromReceipt or FromArtifact. Between
// services, LinkOf can give another answer for a single reference.
func (s Set) Link(ctx context.Context, consumer *observed.Unit, producer string, kind expression.Kind) Link {
	consumerHold := s.Hold(consumer.Name)
	producerHold := s.Hold(producer)
	bothRestored := consumerHold.Restored() && producerHold.Restored()
	bothRolledBack := consumerHold.RolledBack && producerHold.RolledBack
	switch {
	case kind == expression.FromReceipt && bothRestored:
		return Restored
	case bothRolledBack:
		return Rebuilt
	case !s.heldTogether(consumerHold.Manual, producer):
		return Pinned
	case !consumerHold.RolledBack, s.takesSharedValue(ctx, consumer, producer):
		return Live
	}
	return Pinned
}

// heldTogether reports whether each of a consumer's manual holds also freezes its producer, which is true if it has none. The
// consumer may then take new values, because a frozen producer can only finish work that was published before the hold.
func (s Set) heldTogether(manual holds.List, producer string) bool {
	for _, h := range manual {
		if !s.manuallyFreezes(h, producer) {
			return false
		}
	}
	return true
}

// takesSharedValue reports whether a rolled-back Unit still takes new values from a producer in another environment, such as the
// address of a shared database. All of these must be true:
//   - The Unit's environment changes only by promotion.
//   - No rollback of the Unit changed a value from that producer, so a new one undoes no rollback.
//   - The rollback has been deployed. A new value needs a review, which would otherwise delay the rollback.
func (s Set) takesSharedValue(ctx context.Context, u *observed.Unit, producer string) bool {
	if !s.reader.ByPromotion || !resource.IsExternal(producer) {
		return false
	}
	return s.rollbacksKept(ctx, u, s.Recorded(u).From(producer)) && s.rollbackDeployed(ctx, u)
}

// takesAddress is takesSharedValue for a single value of a Receipt, from another service of any
// environment. A manual hold still pins the value.
func (s Set) takesAddress(ctx context.Context, u *observed.Unit, ref *expression.Reference) bool {
	otherService := s.crossesServices(u.Name, ref.Unit) || resource.IsExternal(ref.Unit)
	if !otherService || ref.Kind != expression.FromReceipt || !s.heldTogether(s.Hold(u.Name).Manual, ref.Unit) {
		return false
	}
	return s.Recorded(u).Has(ref) && s.rollbacksKept(ctx, u, references.Record{ref}) && s.rollbackDeployed(ctx, u)
}

// rollbackDeployed reports whether a rolled-back Unit has run its restored document.
func (s Set) rollbackDeployed(ctx context.Context, u *observed.Unit) bool {
	deployed, _ := s.state.Deployed(u.Name, u.Blob) // the Unit's status reports an invalid Receipt
	// A Unit that is only published has nothing to deploy. One that has already taken a value was deployed before that.
	return deployed || !u.Reconciles() || s.tookSharedValue(ctx, u)
}

// rollbacksKept reports whether every rollback of a Unit left some recorded fields unchanged. It is false if there are none.
func (s Set) rollbacksKept(ctx context.Context, u *observed.Unit, fields references.Record) bool {
	restored, _ := s.restoredSpec(ctx, u)
	if len(fields) == 0 || restored == nil {
		return false
	}
	for _, rollback := range s.Hold(u.Name).Rollbacks {
		before := s.unitAt(ctx, rollback.From, u.Name)
		if before == nil || !fields.SameValues(before.Spec, restored) {
			return false
		}
	}
	return true
}

// tookSharedValue reports whether a restored Unit has got a value since its rollback from another environment, or from another
// service that is not restored.
func (s Set) tookSharedValue(ctx context.Context, u *observed.Unit) bool {
	shared := u.ExternalProducers()
	for _, producer := range u.Producers() {
		if s.crossesServices(u.Name, producer) && !s.Hold(producer).Restored() {
			shared = append(shared, producer)
		}
	}
	if len(shared) == 0 {
		return false
	}
	restored, _ := s.restoredSpec(ctx, u)
	return restored != nil && slices.ContainsFunc(shared, func(producer string) bool {
		return !s.Recorded(u).From(producer).SameValues(restored, u.Spec)
	})
}
