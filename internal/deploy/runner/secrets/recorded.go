package secrets

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// RedactRecorded redacts the sensitive outputs in the Receipts of the named Units and of their producers.
func (g *Guard) RedactRecorded(ctx context.Context, state *observed.State, names ...string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	// The walk stops at Receipts that were redacted before, which keeps the cost of a whole run low. The direct producers of the
	// named Units are added first, so that they are checked in any case.
	for _, name := range slices.Clone(names) {
		if u := state.Unit(name); u != nil {
			names = append(names, u.Producers()...)
		}
	}
	names = slices.AppendSeq(names, maps.Keys(state.External().Producers))
	for len(names) > 0 {
		name := names[len(names)-1]
		names = names[:len(names)-1]
		owner, unit := state.LocateProducer(name)
		u := owner.Unit(unit)
		if u == nil {
			continue
		}
		receipt, err := owner.LastReceipt(unit)
		if err != nil || receipt == nil { // an invalid Receipt has no consumers
			continue
		}
		key := name + "\x00" + receipt.UnitBlob + "\x00" + receipt.DesiredRevision
		if g.receipts[key] {
			continue
		}
		g.receipts[key] = true
		if owner == state {
			names = append(names, u.Producers()...)
		}
		g.Mask.Add(g.recordedSecrets(ctx, u.Unit, receipt.Result)...)
	}
}

// recordedSecrets returns the secrets in a result. If the source cannot be read, all outputs count as secret.
func (g *Guard) recordedSecrets(ctx context.Context, u *resource.Unit, result *document.Node) []string {
	d, ok := g.Drivers[u.Kind].(driver.SecretLister)
	src := u.Source()
	if !ok || src == nil || len(result.Get("outputs").Texts()) == 0 {
		return nil
	}
	secrets, err := g.listSecrets(ctx, d, u, result)
	if errors.Is(err, fs.ErrNotExist) { // only the source can allow recording a sensitive output, and there is none
		return nil
	}
	if err != nil {
		return result.Get("outputs").Texts()
	}
	return secrets
}

// listSecrets asks a driver for the secrets in a result, given the Unit's source revision.
func (g *Guard) listSecrets(ctx context.Context, d driver.SecretLister, u *resource.Unit, result *document.Node) ([]string, error) {
	snapshot, err := g.Store.SourceSnapshot(ctx, u.Source().Revision)
	if err != nil {
		return nil, err
	}
	return d.Secrets(snapshot, u.Spec, result)
}
