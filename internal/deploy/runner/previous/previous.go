// Package previous reads what a Unit ran before: its last deployment, the release that a rollback restores, its recorded moves and its
// earlier payloads. It only reads, and knows neither sessions nor drivers.
package previous

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/moved"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/checkout"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Subject is one run of a Unit, whose past is read.
type Subject struct {
	View *environment.View
	Unit *observed.Unit
	// Receipt is the Unit's last one, or nil.
	Receipt *observed.Receipt
	Action  report.Action
	// Rebuild is driver.Mode.Rebuild, and RolledBack is driver.Mode.RolledBack.
	Rebuild, RolledBack bool
	// Published is the state that a planned candidate would replace, and RestoredFrom the desired commit from which that candidate
	// restores the Unit. Both may be unset.
	Published    *observed.State
	RestoredFrom string
}

// IsRelease reports whether the run plans or deploys a document that no rollback has restored.
func (s Subject) IsRelease() bool {
	deploys := (s.Action == report.Apply || s.Action == report.Plan) && s.Unit.Metadata.Deletion == nil
	return deploys && !s.RolledBack
}

// HasReceipt implements driver.History.
func (s Subject) HasReceipt() bool { return s.Receipt != nil }

// Attempt returns the record of the Unit's last unfinished run, or nil.
func (s Subject) Attempt() *records.Attempt {
	attempt, _ := s.View.State.Attempt(s.Unit.Name) // the Unit's status reports an unreadable record
	return attempt
}

// Results returns driver.Unit.Previous. The caller supplies its fields Tool and MayBeAtFault.
func (s Subject) Results(tool string, mayBeAtFault bool) (driver.Previous, error) {
	attempt := s.Attempt()
	p := driver.Previous{Tool: tool, Dirty: attempt.Invalidates(), MayBeAtFault: mayBeAtFault}
	if attempt != nil && attempt.UnitBlob == s.Unit.Blob {
		p.Secrets.MaskedOutputs = attempt.MaskedOutputs
	}
	if s.Receipt == nil {
		return p, nil
	}
	p.Result, p.State, p.Secrets.Counts = s.Receipt.Result, s.Receipt.Deployment.State, s.Receipt.Deployment.SecretCounts
	artifacts, err := s.lastArtifacts()
	if s.Receipt.Current(s.Unit.Blob) {
		// The Artifacts were built for this document. Consumers have pinned them, so they count even if a later run failed.
		p.Recorded = artifacts
	}
	return p, err
}

// A Reader reads the past of a Subject from Git.
type Reader struct {
	Subject
	Environments *environment.Repository
	Checkouts    *checkout.Sources
	Workflows    *Workflows
	// Moves returns the Unit's log of moves at a commit of the observed branch.
	Moves func(observed *gitstate.Snapshot) (moved.Log, error)
}

// A Caller passes an earlier version of a Unit to call, in a checkout of its own.
type Caller func(ctx context.Context, earlier *resource.Unit, call func(driver.Unit) error) error

// ForCall returns the driver.History of a call that runs in ctx.
func (r Reader) ForCall(ctx context.Context, caller Caller) driver.History {
	return callHistory{r, ctx, caller}
}

// A callHistory adds to a Reader the methods that depend on one driver call.
type callHistory struct {
	Reader
	ctx    context.Context
	caller Caller
}

func (h callHistory) WithDeployed(ctx context.Context, call func(driver.Unit) error) error {
	if h.Receipt == nil {
		return driver.ErrNoReceipt
	}
	deployed := h.DeployedUnit(ctx)
	if deployed == nil {
		return fmt.Errorf("cannot read the Unit at desired revision %s", report.Abbreviate(h.Receipt.DesiredRevision))
	}
	return h.caller(ctx, deployed, call)
}

// HasPrecedent implements driver.History.
func (r Reader) HasPrecedent(ctx context.Context, matches driver.UnitMatcher) (bool, error) {
	if !r.IsRelease() {
		return false, nil
	}
	return r.View.HasPrecedent(ctx, func(p environment.Precedent) bool {
		fits := func(u *resource.Unit) bool { return u != nil && u.Kind == r.Unit.Kind && matches(p.Name, u.Spec) }
		return fits(p.Desired) && fits(p.Deployed())
	})
}

// DeployedUnit returns the last deployed version of the Unit, or nil if it is unavailable or of another kind.
func (r Reader) DeployedUnit(ctx context.Context) *resource.Unit {
	if u := r.ofReceipt(ctx); u != nil && u.Kind == r.Unit.Kind {
		return u
	}
	return nil
}

// DeployedSpec implements driver.History.
func (r Reader) DeployedSpec(ctx context.Context) *document.Node {
	if u := r.ofReceipt(ctx); u != nil {
		return u.Spec
	}
	return nil
}

// ofReceipt returns the document of the Unit's last Receipt, or nil.
func (r Reader) ofReceipt(ctx context.Context) *resource.Unit {
	if r.Receipt == nil {
		return nil
	}
	return r.Environments.UnitAt(ctx, r.Receipt.DesiredRevision, r.Receipt.Subject.QualifiedName)
}

// SameInputs implements driver.History.
func (r Reader) SameInputs(ctx context.Context) bool {
	prior := r.DeployedUnit(ctx)
	return prior != nil && prior.Source() != nil && r.Unit.Source() != nil && r.Checkouts.SameInputs(ctx, prior, r.Unit.Unit)
}

// MovedFrom implements driver.History.
func (r Reader) MovedFrom(ctx context.Context) string {
	if r.Action == report.Verify || r.Action == report.Destroy || r.Unit.Source() == nil {
		return ""
	}
	return r.FormerClaim(ctx)
}

// FormerClaim describes what the deployed version of the Unit managed, such as a Terraform state, if static analysis shows that it was
// something else. Otherwise it returns "".
func (r Reader) FormerClaim(ctx context.Context) string {
	before := r.DeployedUnit(ctx)
	if before == nil {
		return ""
	}
	then := r.Checkouts.Claim(ctx, before)
	now := r.Checkouts.Claim(ctx, r.Unit.Unit)
	if then == nil || now == nil || then.Key == now.Key {
		return ""
	}
	return then.Shown
}
