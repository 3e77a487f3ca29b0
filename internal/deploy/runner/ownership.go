package runner

import (
	"context"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// checkClaim asks whether what a Unit manages is its own.
func (w *Session) checkClaim(ctx context.Context, unit string, action report.Action, claim driver.Claim, src *resource.Source) error {
	index, err := w.checkouts.Index(ctx, src.Revision)
	if err != nil {
		return err
	}
	return w.claims.Check(ctx, unit, action, claim, index.FileSystem(), path.Clean(src.Path))
}

// movedFrom compares what the Unit claims with what it claimed when it was applied last. Both are read from document and source.
func (w *Session) movedFrom(ctx context.Context, t Task) string {
	before := w.executor.Environments.UnitAt(ctx, t.Receipt.DesiredRevision, t.Unit.Name)
	if before == nil || before.Kind != t.Unit.Kind {
		return ""
	}
	then, now := w.claimOf(ctx, before), w.claimOf(ctx, t.Unit.Unit)
	if then == nil || now == nil || then.Key == now.Key {
		return ""
	}
	return then.Shown
}

// claimOf is what a desired Unit claims as far as its document and source tell, nil when they do not.
func (w *Session) claimOf(ctx context.Context, u *resource.Unit) *driver.Claim {
	src := u.Source()
	if src == nil {
		return nil
	}
	index, err := w.checkouts.Index(ctx, src.Revision)
	if err != nil {
		return nil
	}
	environment := w.scope.Environment
	return w.executor.Drivers.Analyze(u.Kind, driver.Subject{Environment: environment, Run: environment, Spec: u.Spec,
		Tree: index.FileSystem()}).Claim
}
