// Package freshness finds the consumers whose inputs differ from their producers' current values.
//
// A desired document holds fingerprints of the Receipts and Artifacts that it was resolved from. If one has changed, the Unit's
// reference record names the fields to compare. The package therefore needs neither authored documents nor knowledge of kinds.
package freshness

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/origin"
)

// A Checker checks the states of one run. It is not safe for concurrent use.
type Checker struct {
	Store *gitstate.Store
	// Offline tolerates missing history. A consumer without a record whose old input cannot be read counts as outdated.
	Offline bool

	results map[string]*document.Node // of earlier Receipts, by blob ID
}

// Check returns the outdated inputs of a state, for State.WithOutdated.
func (c *Checker) Check(ctx context.Context, state *observed.State, origins origin.Set) (observed.Outdated, error) {
	outdated, err := c.find(ctx, state, origins)
	awaitRestoredProducers(state, origins, outdated)
	return outdated, err
}

// find returns the outdated inputs of all Units that are not being deleted.
func (c *Checker) find(ctx context.Context, state *observed.State, origins origin.Set) (observed.Outdated, error) {
	outdated := observed.Outdated{}
	for _, name := range state.Names() {
		u := state.Unit(name)
		if u.Metadata.Deletion != nil {
			continue
		}
		found := unrecordedChanges(state, u)
		for _, in := range replacedInputs(state, u) {
			if awaitsRollback(state, origins, name, in.producer) {
				continue
			}
			record, change, err := c.compare(ctx, origins, u, in)
			if err != nil {
				return nil, err
			}
			if change != "" {
				found = append(found, in.findings(ctx, origins, u, record, change)...)
			}
		}
		if len(found) > 0 {
			outdated[name] = found
		}
	}
	return outdated, nil
}

// awaitsRollback reports whether a rollback restored both a consumer and its producer, and the producer has not deployed it yet.
// The producer's Receipt and Artifacts then still belong to the release that was rolled back.
func awaitsRollback(state *observed.State, origins origin.Set, consumer, producer string) bool {
	if !origins.Hold(consumer).Restored() || !origins.Hold(producer).Restored() {
		return false
	}
	deployed, _ := state.Deployed(producer, state.Unit(producer).Blob) // the producer's status reports an invalid Receipt
	return !deployed
}

// unrecordedChanges returns the inputs that have changed since a Unit's last run although no value in its document shows it:
// unrecorded outputs, secret outputs and rerunAfter. It compares generation numbers. It ignores unreadable Receipts, which the
// status of their own Units reports.
func unrecordedChanges(state *observed.State, u *observed.Unit) (found []observed.OutdatedInput) {
	generations, _ := state.InputGenerations(u)
	for _, key := range slices.Sorted(maps.Keys(generations)) {
		if receipt, _ := state.Receipt(u.Name); receipt == nil || receipt.Deployment.InputGenerations[key] == generations[key] {
			continue
		}
		named, isRerun := strings.CutSuffix(key, records.RerunSuffix)
		named, output, isSecret := strings.Cut(named, "#")
		producer := state.PresentName(named)
		change := "outputs of " + producer + " that are not recorded have changed"
		if isSecret {
			change = "the output " + output + " of " + producer + " may have changed"
		} else if isRerun {
			change = producer + " was deployed again"
		}
		found = append(found, observed.OutdatedInput{UnitBlob: u.Blob, Producer: producer, Remedy: observed.Rerun, Change: change})
	}
	return found
}

// awaitRestoredProducers keeps a rollback in dependency order. Suppose it restored db, app and web, each of which reads the one
// before. Once db has run, app waits until its document has db's new values. A waiting Unit does not block the schedule, so web
// would run before app. This function therefore adds an outdated input to the restored consumers of such a Unit, transitively, so
// that they wait too.
func awaitRestoredProducers(state *observed.State, origins origin.Set, outdated observed.Outdated) {
	var waiting []string
	for _, name := range slices.Sorted(maps.Keys(outdated)) {
		if slices.ContainsFunc(outdated[name], func(in observed.OutdatedInput) bool { return in.Remedy == observed.ResolveAgain }) {
			waiting = append(waiting, name)
		}
	}
	seen := map[string]bool{}
	for i := 0; i < len(waiting); i++ {
		producer := waiting[i]
		for _, name := range state.Consumers(producer) {
			if seen[name] || !origins.Hold(name).Restored() {
				continue
			}
			seen[name] = true
			waiting = append(waiting, name)
			outdated[name] = append(outdated[name], observed.OutdatedInput{UnitBlob: state.Unit(name).Blob, Producer: producer,
				Change: "the rollback of " + producer + " is not deployed yet", Remedy: observed.AwaitProducer})
		}
	}
}
