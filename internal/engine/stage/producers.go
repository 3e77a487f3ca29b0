package stage

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/git/transport"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A shared build runs ahead of the stages that deploy it. The build of a later commit has not passed this run's tests and approvals, but
// if a job refused to run whenever there is one, frequent pushes would starve production. So the job reads the Receipt as of its own
// commit, and keeps to it until it ends.

// chooseProducers chooses a Receipt for each producer in another environment that an earlier stage deploys or reads. All releases are
// then built with those.
func (c *check) chooseProducers(ctx context.Context) error {
	own, err := c.own.releaseAt(ctx, c.commit)
	if err != nil {
		return err
	}
	if own != nil {
		if c.own.view, err = c.own.view.WithProducers(ctx, own.producers); err != nil {
			return err
		}
	}
	c.verdict.Producers = records.ExternalReceipts{}
	for _, name := range slices.Sorted(maps.Keys(c.own.view.State.External().Producers)) {
		home, _ := resource.SplitExternal(name)
		if !slices.ContainsFunc(c.earlier, func(t *target) bool { return t.name == home || len(t.readersOf(name)) > 0 }) {
			continue
		}
		if err := c.chooseReceipt(ctx, name); err != nil {
			return err
		}
	}
	if c.head == "" || len(c.verdict.Producers) == 0 {
		return nil // the views have these Receipts already
	}
	clear(c.own.releases)
	for _, t := range append([]*target{c.own}, c.earlier...) {
		if t.view, err = t.view.WithReceipts(ctx, c.verdict.Producers); err != nil {
			return err
		}
	}
	return nil
}

// chooseReceipt records the newest acceptable Receipt of a producer. Without a choice, the converge reads the producer as usual.
func (c *check) chooseReceipt(ctx context.Context, producer string) error {
	state, unit := c.own.view.State.Locate(producer)
	deployed, _ := state.DeployedReceipt(unit) // the converge reports an invalid one
	if deployed != nil {
		if accepted, err := c.try(ctx, producer, deployed); accepted || err != nil {
			return err
		}
	}
	past := history.New(c.op.Environments.Store, state, observed.NewCache())
	if c.head == "" || !past.Current(unit).Exists() {
		return nil
	}
	for receipt, err := range past.Receipts(ctx, unit) {
		if err != nil {
			return err
		}
		if accepted, err := c.try(ctx, producer, receipt); accepted || err != nil {
			return err
		}
	}
	if deployed != nil {
		add(&c.verdict.Stale, producer, "it has values only from newer commits")
	}
	return nil
}

// try records a Receipt if it is acceptable.
func (c *check) try(ctx context.Context, producer string, r *observed.Receipt) (bool, error) {
	accepted, err := c.acceptable(ctx, producer, r)
	if accepted {
		c.verdict.Producers[producer] = r.Blob
	}
	return accepted, err
}

// acceptable reports whether the environment reads a Receipt already, or it does not come from a newer commit.
func (c *check) acceptable(ctx context.Context, producer string, r *observed.Receipt) (bool, error) {
	reads := func(v history.Version) bool { return readsReceipt(v, producer, r) }
	if slices.ContainsFunc(c.own.readersOf(producer), func(unit string) bool { return reads(c.own.history.Current(unit)) }) {
		return true, nil
	}
	if c.head == "" {
		return true, nil
	}
	if newer, err := c.isNewer(ctx, r.Controller.Get("revision").Str()); newer || err != nil {
		return false, err
	}
	// A late job or an operator may have built the files of a newer commit.
	_, unit := resource.SplitExternal(producer)
	built := history.VersionOf(c.op.Environments.UnitAt(ctx, r.DesiredRevision, unit))
	if built.Source == nil {
		return true, nil
	}
	newer, err := c.isNewer(ctx, built.Source.Revision)
	return !newer && err == nil, err
}

// isNewer reports whether a commit descends from the job's. A commit that no longer exists does not.
func (c *check) isNewer(ctx context.Context, commit string) (bool, error) {
	if commit == "" || commit == c.commit {
		return false, nil
	}
	commits := c.op.Environments.Store.History
	// Asking this first is cheaper: for an old commit, the second question reads all of its history.
	if older, err := commits.IsAncestor(ctx, commit, c.commit); older && err == nil {
		return false, nil
	}
	newer, err := commits.IsAncestor(ctx, c.commit, commit)
	if errors.As(err, new(*transport.FetchError)) {
		return false, err
	}
	return newer && err == nil, nil
}

// readersOf returns the desired Units that have values from the Receipt or the Artifacts of a producer in another environment.
func (t *target) readersOf(producer string) []string {
	return slices.DeleteFunc(t.view.State.Names(), func(name string) bool {
		return !resource.ResolvedInputsOf(t.history.Current(name).Spec).Reads(producer)
	})
}

// readsReceipt reports whether a version has its values from this Receipt of a producer, or from its Artifacts.
func readsReceipt(v history.Version, producer string, r *observed.Receipt) bool {
	inputs := resource.ResolvedInputsOf(v.Spec)
	return inputs.Receipts().Get(producer) == r.Blob || slices.ContainsFunc(r.Artifacts, func(a resource.ArtifactDescriptor) bool {
		return inputs.Artifacts().Get(producer+"/"+a.Name) == a.Digest
	})
}
