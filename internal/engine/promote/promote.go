// Package promote implements the promote operation. It builds the desired state of a target environment from the target's
// own documents and the values that a source environment has deployed successfully, and publishes it through package apply.
// A later converge deploys it.
//
// The specification revision is the commit that the target's documents are read from. By default the Units' source files
// come from that commit too. Under the policy `promote: proven`, each Unit instead gets the files that the source
// environment has run, and single Units or Stacks can be promoted (docs/spec/proven-promotions.md). A hotfix is a promotion
// whose specification revision the user chose, to deploy a fix that the source has not run.
package promote

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotionsource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/review"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// An Operation promotes between environments.
type Operation struct {
	Environments *environment.Repository
	Apply        *apply.Operation
	Sources      promotionsource.Reader
	Report       operation.Reporter
	// Trials builds candidates that are only compared. It logs and renders nothing.
	Trials *apply.Operation
	// Plan previews a promotion. The view after contains its unpublished desired commit, and the Applier builds the
	// later dependency levels on that commit.
	Plan func(ctx context.Context, run report.Run, view, after *environment.View, a *apply.Applier, units []string,
		shown *review.Shown) (operation.Outcome, error)
}

// A Request asks to promote from one environment to another (docs/spec/promotion-git-action.md, section 3). The
// fromPromotion references in the target's documents read the values that the source has deployed.
type Request struct {
	// From may be "" if the target has a default source; see defaultSource.
	From, To string
	// Files are paths of documents and directories in the specification revision. Authored adds the target's own units and
	// stacks directories, and the StackTemplates of those Stacks. It is implied without Files.
	Files     []string
	Authored  bool
	Partition string
	// Units and Stacks limit a proven promotion to some services.
	Units, Stacks []string
	// SourceDesiredRevision is a commit of the source's desired ref, a tag or source commit that it ran, or LastPromoted; "" is its head.
	SourceDesiredRevision string
	// SpecificationRevision is the commit that documents and configuration are read from; "" is HEAD.
	SpecificationRevision string
	// Hotfix is set if the user chose SpecificationRevision. A proven promotion then takes its files from there.
	Hotfix       bool
	CandidateRef string
	// AllowOlderSource accepts a specification revision older than that of the last promotion.
	AllowOlderSource bool
	// AllowEmpty and AllowUnpushed have the same meaning as in apply.Request.
	AllowEmpty, AllowUnpushed bool
	// ForcedBranch is the branch that a force push reset to SpecificationRevision; see apply.Request.
	ForcedBranch string
	// LiftHold has the same meaning as in apply.Request. liftOnly limits it to the holds that a reviewed plan has
	// shown.
	LiftHold bool
	liftOnly []string
	// LeftOut are the services that the reviewed plan left out, if the same command has made it. They include those that only its planned
	// values reach, which its record lacks.
	LeftOut selection.Exclusions
	// RequireProvenSource refuses source files that the source environment has not run.
	RequireProvenSource bool
	// GateCovers has the same meaning as in apply.Request.
	GateCovers string
	// Dry shows what would change and publishes nothing.
	Dry bool
	// Plan asks the drivers for the resource changes. Like Dry, it publishes nothing.
	Plan bool
	// BeforePublication marks a Plan that the same command publishes. It is refused whenever that publication would be.
	BeforePublication bool
	// Shown, if set, receives the plans of such a Plan, for a user who is asked about them.
	Shown *review.Shown
}

// publishes reports whether the command is more than a preview.
func (r Request) publishes() bool { return r.BeforePublication || (!r.Dry && !r.Plan) }

// selects reports whether the request names a Unit or its Stack, or selects all.
func (r Request) selects(unit string) bool {
	named := slices.Concat(r.Units, r.Stacks)
	return len(named) == 0 || slices.Contains(named, unit) || slices.Contains(named, resource.StackOf(unit))
}

// wantsLastState reports whether a proven promotion reads the source as it was last promoted: a setting, or a hotfix that names no release.
func (r Request) wantsLastState() bool {
	return r.SourceDesiredRevision == LastPromoted || (r.Hotfix && r.SourceDesiredRevision == "")
}

// Promote builds and publishes the target's desired state, behind its change gate where there is one. The order of the steps decides
// which error wins when several things are wrong (docs/spec/promotion-git-action.md, section 3.1).
func (op *Operation) Promote(ctx context.Context, r Request) (operation.Outcome, error) {
	start := op.Report.Now()
	r.Authored = r.Authored || len(r.Files) == 0
	r.Dry = r.Dry && !r.Plan
	s := &steps{op: op, request: r, start: start}
	if err := s.open(ctx); err != nil {
		return operation.Outcome{}, err
	}
	if err := s.prepare(ctx); err != nil {
		return operation.Outcome{}, err
	}
	run := s.newRun()
	if r.Plan {
		return s.target.plan(ctx, s.request, run, s.applier, s.view)
	}
	candidate, done, err := s.publish(ctx)
	if err != nil {
		return op.abort(run, start, done.View, err)
	}
	return s.conclude(ctx, run, candidate, done)
}
