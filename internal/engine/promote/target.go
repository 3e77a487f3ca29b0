package promote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotioncontent"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotionsource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A target is the state of one promotion in progress. It has the target environment (scope) and the source
// environment (from), both as configured at the specification revision. The change gate and the allowed sources may be newer.
type target struct {
	op    *Operation
	scope *environment.Scope
	// rules are those of the scope.
	rules environment.Rules
	// revision is the commit of the specification, and tree has its files.
	revision string
	tree     *authored.Tree
	// from is the source environment's document, fromRefs are its branches.
	from     *resource.Environment
	fromRefs resource.Refs
	policy   *environment.Policy
	source   *promotionsource.Source
	// pinned is set if a record or a plan has chosen both commits of the source.
	pinned bool
	// previewed is the view of the source that Preview was given, or nil.
	previewed *environment.View
	// allowsUnclean is set if the source need not be clean yet. unclean then collects the Units that are not.
	allowsUnclean bool
	unclean       []string
	// variant is set when a change gate or a reviewed plan repeats the promotion.
	variant Variant
	// reviewed is the plan record that is published with the promotion, or nil.
	reviewed *changeset.Record
	// release lists the Units, files and values to promote under the policy `promote: proven`. It is nil otherwise.
	release *promotioncontent.Release
	// leftOut are the services that the promotion does not release.
	leftOut selection.Exclusions
	// risks are the warnings of findRisks.
	risks []report.Note
	// sourceWarnings are the warnings of a preview whose source or evidence is not allowed yet.
	sourceWarnings []report.Note
	// unproven describes the candidate's source files that the source environment has not run.
	unproven []string
	// rebuilt describes the images that the target builds although the source environment has them.
	rebuilt []string
}

// openPromotionTarget starts a promotion. It reads the configuration of both environments from the specification revision,
// not from the checkout (docs/spec/promotion-git-action.md, section 2.2). If the request names no source, the caller opens it.
func (op *Operation) openPromotionTarget(ctx context.Context, r Request) (*target, error) {
	if slices.Contains(r.Files, "-") {
		return nil, fmt.Errorf("a promotion reads its documents from the specification revision, not from standard input; commit the document and name its file")
	}
	revision := r.SpecificationRevision
	if revision == "" {
		revision = "HEAD"
	}
	full, err := op.Environments.Store.Resolve(ctx, revision)
	if err != nil {
		return nil, fmt.Errorf("specification revision: %w", err)
	}
	snapshot, err := op.Environments.Store.SourceSnapshot(ctx, full)
	if err != nil {
		return nil, err
	}
	tree := authored.Follow(snapshot).Of(op.Environments.Work.Home())
	p, err := environment.LoadProject(tree)
	if err != nil {
		return nil, err
	}
	t := &target{op: op, revision: full, tree: tree}
	to, _, err := environment.Load(tree, p, r.To)
	if err != nil {
		return nil, err
	}
	refs, err := p.Refs(to, resource.RefOverrides{})
	if err != nil {
		return nil, err
	}
	leases, err := op.Environments.OpenLeases(p, r.To, refs)
	if err != nil {
		return nil, err
	}
	t.scope = &environment.Scope{Target: environment.Target{Environment: r.To, CandidateRef: r.CandidateRef}, Project: p,
		Configuration: to, Refs: refs, Leases: leases}
	if r.From != "" {
		if err := t.openSource(ctx, r.From); err != nil {
			return nil, err
		}
	}
	return t, t.scope.Placed(op.Environments.CheckScope(ctx, t.scope))
}

// openSource reads the configuration of the source environment, and reserves its branches. A hotfix may be older than that environment.
func (t *target) openSource(ctx context.Context, name string) error {
	if name == t.scope.Environment {
		return fmt.Errorf("environment %s cannot be promoted to itself; name two environments", name)
	}
	from, err := t.op.Environments.OpenAtOrDeclared(ctx, t.tree, t.scope.Project, name)
	if err != nil {
		return err
	}
	lease, err := from.Project.LeaseRef(name)
	if err != nil {
		return err
	}
	t.from = from.Configuration
	t.fromRefs = from.Refs
	t.scope.Reserved = []resource.RefRole{{Role: "source's desired", Ref: from.Refs.Desired},
		{Role: "source's observed", Ref: from.Refs.Observed}, {Role: "source's lease", Ref: lease}}
	return resource.CheckDistinct(append([]resource.RefRole{{Role: "desired", Ref: t.scope.Refs.Desired},
		{Role: "observed", Ref: t.scope.Refs.Observed}}, t.scope.Reserved[:2]...)...)
}

// checkWritable refuses a publication whose documents name other branches for either environment than the default branch does.
func (t *target) checkWritable(ctx context.Context) error {
	if err := t.rules.CheckWritable(); err != nil {
		return err
	}
	return t.op.Environments.ReadRules(ctx, t.fromScope()).CheckWritable()
}

// applier returns the Applier that builds and publishes the promotion. It first checks the documents, then that the
// target allows the source, and then that the source is clean.
func (t *target) applier(ctx context.Context, r Request, view *environment.View) (*apply.Applier, error) {
	op := t.op
	request := apply.Request{Target: t.scope.Target, Files: r.Files, Authored: r.Authored, SourceRevision: t.revision,
		Partition: r.Partition, AllowOlderSource: r.AllowOlderSource,
		AllowEmpty: r.AllowEmpty, AllowUnpushed: r.AllowUnpushed || r.Plan, ForcedBranch: r.ForcedBranch, LiftHold: r.LiftHold,
		LiftOnly: r.liftOnly, GateCovers: r.GateCovers, Dry: r.Dry}
	if len(r.LeftOut) > 0 {
		t.leftOut = r.LeftOut
	} else if t.reviewed != nil {
		t.leftOut = plannedExclusions(t.reviewed.Promotion, view)
	}
	in, err := op.Apply.ReadDocuments(ctx, t.scope, request)
	if err != nil {
		return nil, err
	}
	if in.Empty() && r.Partition == "" {
		return nil, t.noDocuments()
	}
	if file := in.FirstDesired(); file != "" {
		return nil, &document.Error{File: file, Pointer: "/metadata/uid",
			Message: "a promotion takes authored documents, and this one is in desired form",
			Fix:     "remove metadata.uid and write its references, or apply it"}
	}
	policy, err := t.rules.Policy()
	if err != nil {
		return nil, err
	}
	t.policy = cmp.Or(t.policy, policy) // a replay has its own
	if err := t.checkAllowed(ctx, r, view); err != nil {
		return nil, err
	}
	if err := t.rules.CheckGate("promotion"); err != nil {
		return nil, err
	}
	if err := t.pinSource(ctx, r, view); err != nil {
		return nil, err
	}
	if err := t.tightenEvidence(ctx, r, view); err != nil {
		return nil, err
	}
	a, err := t.readyApplier(ctx, r, request, in, view)
	if err != nil {
		return nil, err
	}
	pinned := t.source.Observed
	if err := t.prove(ctx); err != nil {
		return nil, err
	}
	if t.source.Observed == pinned {
		return a, nil
	}
	return t.newApplier(r, a.Builder.Request, a.Documents()) // the proof is in earlier Receipts
}

// prove returns a *promotion.UncleanError unless the source has deployed the content of the promotion.
func (t *target) prove(ctx context.Context) error {
	if err := t.tolerateUnclean(t.checkSourceClean(ctx)); err != nil || t.release == nil {
		return err
	}
	return t.tolerateUnclean(t.op.Sources.ProveValues(ctx, t.op.Environments, t.fromScope(), t.source, t.release.Values))
}

// newApplier returns the Applier for the chosen source and release.
func (t *target) newApplier(r Request, request apply.Request, in *builder.Documents) (*apply.Applier, error) {
	purpose, err := t.purpose(r)
	if err != nil {
		return nil, err
	}
	if t.release != nil && !t.release.Complete {
		in = in.Restrict(t.release.Chosen)
	}
	return t.op.Apply.New(t.scope, request, in, purpose), nil
}

// chooseRelease sets t.release to the content of a proven promotion. Under another policy it only refuses a selection
// of Units or Stacks.
func (t *target) chooseRelease(ctx context.Context, r Request, request apply.Request, in *builder.Documents, view *environment.View) error {
	if !t.policy.Proven() && t.op.selection(r).Limited() {
		return &document.Error{File: t.scope.Configuration.File, Pointer: "/spec/policy/promote",
			Message: "must be proven to promote single Units or Stacks; otherwise they would get files that " + r.From + " has not run",
			Fix:     "set it, or promote all Units"}
	}
	if !t.policy.Proven() {
		return nil
	}
	purpose, err := t.purpose(r)
	if err != nil {
		return err
	}
	keepValues, err := t.keepsValues(ctx, r, view)
	if err != nil {
		return err
	}
	reader := t.op.Apply.Builder
	t.release, err = promotioncontent.Choose(ctx, reader, promotioncontent.Request{Selection: t.op.selection(r), Source: t.source, From: t.fromScope(), Target: view,
		Trial: reader.New(t.scope, request, in, purpose.Promoting), KeepValues: keepValues,
		LeaveOut: slices.Concat(t.leftOut.Units(), view.ReplayedLeftOut), Settings: t.variant.Settings, WithoutOwnArtifacts: t.variant.isLegacy()})
	if err != nil {
		return err
	}
	t.source.Needed = t.release.Needed
	// Older releases planned a hotfix as its whole commit, and recorded no fork point. Such a plan does not show a release in
	// which some Units keep other content.
	plannedAsWhole := t.reviewed != nil && r.Hotfix && t.reviewed.Promotion.Fork == ""
	if plannedAsWhole && t.release.Keeps {
		return errors.New("the reviewed plan takes all documents, files and values from the hotfix, but a hotfix now brings only its own changes; " +
			"plan and promote again")
	}
	return nil
}

// checkProven sets t.unproven to the source files that the source environment has not run, and t.rebuilt to the
// images that the target would build again. It fails on unproven files if the request has RequireProvenSource.
func (t *target) checkProven(ctx context.Context, r Request, c *desired.Candidate) (err error) {
	if t.rebuilt, err = t.source.Rebuilt(c); err != nil {
		return err
	}
	if r.Hotfix && t.release != nil && len(t.release.Unproven) > 0 { // the source lacks the fix, so a rebuild is expected
		t.rebuilt = nil
	}
	if t.release != nil {
		t.unproven = t.release.Unproven
	} else {
		t.unproven, err = t.unprovenAtHead(ctx, c)
	}
	if err != nil {
		return err
	}
	if r.RequireProvenSource && len(t.unproven) > 0 {
		return &promotionsource.UnprovenError{From: r.From, Units: t.unproven}
	}
	return nil
}

// unprovenAtHead describes the files of a candidate that the source environment has not run. It is used when the
// policy is not `promote: proven`.
func (t *target) unprovenAtHead(ctx context.Context, c *desired.Candidate) ([]string, error) {
	files, err := t.newComparer().WithoutDocuments(t.scope.Project, t.tree)
	if err != nil {
		return nil, err
	}
	return t.source.Unproven(ctx, files, t.scope.Environment, c, t.revision)
}

// newComparer returns a Comparer for the promotion's checks and warnings, which ignore the setting files of other environments.
func (t *target) newComparer() *inputs.Comparer {
	return t.op.Apply.Builder.NewComparer().WithoutForeignSettings(t.tree)
}

// promotion returns the document that records the promotion.
func (t *target) promotion() *resource.Promotion {
	return &resource.Promotion{
		Environment: t.from.Name,
		DesiredRef:  t.fromRefs.Desired, DesiredRevision: t.source.Desired.Revision(),
		ObservedRef: t.fromRefs.Observed, ObservedRevision: t.source.Observed.Revision(),
		SpecificationRevision: t.revision,
	}
}

// purpose returns the promotion's commit message, candidate identity and document.
func (t *target) purpose(r Request) (apply.Purpose, error) {
	promotion := t.promotion()
	data, err := promotion.Encode(t.scope.Project.WriteFormat)
	if err != nil {
		return apply.Purpose{}, err
	}
	purpose := apply.Purpose{
		Operation: publish.Promote,
		Message:   fmt.Sprintf("Promote %s to %s from %s", t.subject(r), t.scope.Environment, promotion.DesiredRevision),
		Context:   promotion.CandidateContext(),
		Promoting: &builder.Promoting{Document: promotion.Node(), From: &desired.Promotion{
			Environment: t.from.Name, Tree: t.source.Desired, DesiredRef: t.fromRefs.Desired, DesiredRevision: t.source.Desired.Revision(),
			Observed: observed.Plane{Ref: t.fromRefs.Observed, Revision: t.source.Observed.Revision(), Tree: t.source.Observed}}},
		Promotion:     &desired.File{Blob: document.BlobID(data), Content: data},
		PromotionPath: resource.PromotionStem + t.scope.Project.WriteFormat.Suffix(),
		Review:        t.review,
	}
	purpose.Promoting.Pinned = r.Hotfix || t.reviewed != nil
	if t.release != nil {
		purpose.Promoting.Proven = &promotionrecord.Record{Selection: t.op.selection(r), Units: t.release.Promoted(*promotion)}
		purpose.Promoting.Replaces = t.release.Replaces
	}
	if t.reviewed != nil && !t.rules.Gated() { // behind a gate, the plan of the pull request is the review
		purpose.Plan = t.publishedPlan
	}
	return purpose, nil
}

// subject describes the promoted content for the commit message, so that the history distinguishes full releases,
// single services and hotfixes.
func (t *target) subject(r Request) string {
	origin := t.from.Name
	if r.Hotfix && t.release != nil {
		origin = "hotfix " + report.Abbreviate(t.promotion().SpecificationRevision)
	}
	if selected := slices.Concat(r.Stacks, r.Units); len(selected) > 0 {
		return wording.Some(selected, 3) + " of " + origin
	}
	return origin
}
