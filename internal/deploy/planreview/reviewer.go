package planreview

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// ErrBlocked marks the error of a Unit whose plan was refused.
var ErrBlocked = errors.New(report.BlockedWord)

// A Reviewer applies a Policy during one operation in one environment. It is safe for concurrent use.
type Reviewer struct {
	policy Policy
	scope  *environment.Scope
	finder *planFinder
	store  *gitstate.Store
	redact changeset.Redactor

	mu      sync.Mutex
	planned map[string]plannedUnit
	// foreseen holds the Units whose deployment will need an approval, in the plan of a promotion.
	foreseen map[string]foresight
	// approved holds the Units whose approval code has been used.
	approved map[string]bool
	// runWarnings are those that an Acceptance has had.
	runWarnings []string
}

// A plannedUnit is a plan that Add has collected. deployed is the blob ID of the Unit's document that was deployed at that time.
type plannedUnit struct {
	deployed  string
	resources []changeset.Resource
	adoption  *driver.Adoption
}

// New returns a Reviewer. mask may be nil.
func New(policy Policy, scope *environment.Scope, rules environment.Rules, store *gitstate.Store, mask *driver.Masker) *Reviewer {
	return &Reviewer{policy: policy, scope: scope, finder: newPlanFinder(policy, scope, rules, store), store: store, redact: mask.String,
		planned: map[string]plannedUnit{}, foreseen: map[string]foresight{}, approved: map[string]bool{}}
}

// A Subject is the Unit that a plan belongs to.
type Subject struct {
	Unit    *observed.Unit
	Receipt *observed.Receipt // nil for none
	// State has the Unit and its producers.
	State *observed.State
	// FormerNames are its earlier names that no other Unit has. A pull request may have been planned before the rename.
	FormerNames []string
	// DesiredRevision is the desired commit that holds the Unit. SourceRevision is the source commit that the run deploys, or ""
	// if it applies no documents.
	DesiredRevision, SourceRevision string
	// Repair marks a run that deploys no edit. It needs no review, unless it destroys or replaces resources.
	Repair bool
	// Preserve marks the Units of a run that repairs drift, which must not destroy or replace resources.
	Preserve bool
	// Rollback marks the deployment of a rollback, which needs no review.
	Rollback bool
	// Restores marks the plan or the deployment of a Unit that a rollback has restored.
	Restores bool
	// Trial marks a plan that gitopsctr is not known to deploy.
	Trial bool
	// Replace lists the addresses that the operator has asked to replace.
	Replace []string
	// InPartition is set if the Unit or its Stack belongs to a partition.
	InPartition bool
	// Asked is set if the caller applies a plan only after the user has seen its losses on a terminal and answered yes; see Shown.
	Asked bool
	// AwaitsReview marks a promotion that its job has blocked. It is compared as in mode Require.
	AwaitsReview bool
	// FailedCheck is the error of the plan checks, nil if they passed.
	FailedCheck error
	// Content returns a digest of the Unit's files and settings, without the values of its producers.
	Content func(context.Context) (string, error)

	// ownReview, if set, takes the place of all reviewed plans. The plan of a promotion is the review of its deployment.
	ownReview *reviewedPlan
}

func (s Subject) planIn(record *changeset.Record) (changeset.Unit, bool) {
	return record.Of(s.Unit.Kind, s.Unit.Name, s.FormerNames)
}

func (s Subject) tearsDown() bool { return s.Unit.Metadata.Deletion != nil }

// deployed returns the blob ID of the Unit's deployed document, or "" without a Receipt.
func (s Subject) deployed() string {
	if s.Receipt == nil {
		return ""
	}
	return s.Receipt.UnitBlob
}

// Add includes a Unit's plan in the Record.
func (r *Reviewer) Add(s Subject, p driver.Proposal) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.policy.Mode != Off && p.Incomparable == "" && len(p.Resources) > 0 {
		r.planned[s.Unit.Name] = plannedUnit{s.deployed(), p.Resources, p.Adoption}
	}
}

// Record returns the added plans, or nil if the mode is Off. Call it last: one Unit's plan can reveal that a value in another
// is secret.
func (r *Reviewer) Record() *changeset.Record {
	if r.policy.Mode == Off {
		return nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	record := changeset.NewRecord(r.scope.Environment)
	for name := range r.planned {
		record.Units[name] = r.recordOf(name)
	}
	return record
}

// recordOf returns the stored form of an added plan. The caller holds the lock.
func (r *Reviewer) recordOf(name string) changeset.Unit {
	planned := r.planned[name]
	return changeset.Unit{Deployed: planned.deployed, Changes: r.changesOf(driver.Proposal{Resources: planned.resources}),
		RunningImages: r.runningImages(planned.adoption), NeedsApproval: r.addressesByCause(r.foreseen[name].objections)}
}

// An Acceptance describes a plan that may be applied.
type Acceptance struct {
	// Sources name the reviewed plans that cover it. A blocked plan has none, even if it has passed one of several comparisons.
	Sources []string
	// Warning describes the unreviewed changes that the mode allows.
	Warning string
	// RunWarning replaces Warning, and says why there is nothing to compare with. Only the first such Verdict has it.
	RunWarning string
	// Approval is the code that allowed it, if it needed one.
	Approval string
}

// An objection is one reason to block a plan.
type objection struct {
	// cause is set by examine.
	cause   changeset.Cause
	summary string
	lines   []string
	// notes follow the lines, with explanations and remedies.
	notes []string
	// remedies are the operations that the lines and the notes name.
	remedies []remedy.Remedy
	// changes are the exact changes that an approval would allow.
	changes []changeset.Change
	// differences and compared are set by compare. compared reports that a reviewed plan of the Unit has yet to be deployed.
	differences []changeset.Difference
	compared    bool
	// runWarning replaces the objection if the mode allows the plan, and the cause is the same for many Units.
	runWarning string
	// answerable is set if a typed answer overrides the objection, provided that it overrides all others too.
	answerable bool
}

func (o objection) String() string {
	return strings.Join(slices.Concat([]string{o.summary}, o.lines, o.notes), "\n  ")
}

// Admit decides whether a plan may be applied. It objects to a failed plan check, changes that were not reviewed, forbidden destruction
// and unproven files. If there is an objection and no approval code for it, the error wraps ErrBlocked.
func (r *Reviewer) Admit(ctx context.Context, s Subject, p driver.Proposal) (Acceptance, error) {
	if s.tearsDown() {
		p.Resources = effectsOf(p)
	}
	found, err := r.examine(ctx, s, p)
	verdict := Acceptance{Warning: found.warning}
	if destructive := r.destructive(p); destructive != nil && s.Preserve {
		return verdict, fmt.Errorf("%w: a run that repairs drift never destroys or replaces (converge without repair-drift to allow it): %s", ErrBlocked, destructive)
	}
	if err != nil {
		return verdict, err
	}
	if len(found.objections) == 0 && r.isStray(s, p) {
		return verdict, fmt.Errorf("%w: %w", ErrBlocked, report.ErrUnneededApproval)
	}
	if len(found.objections) > 0 {
		if verdict.Approval, err = r.approval(ctx, s, p, found.objections); err != nil {
			return verdict, err
		}
	}
	verdict.Sources = found.sources
	if !s.Asked { // a user who has just confirmed the plan needs no warning that nobody has read it
		verdict.RunWarning = r.once(found.runWarning)
	}
	return verdict, nil
}

// findings are the result of all guards for one plan. The other fields are those of an Acceptance.
type findings struct {
	objections          []objection
	sources             []string
	warning, runWarning string
}

// object adds an objection, unless it is nil.
func (f *findings) object(cause changeset.Cause, o *objection) {
	if o != nil {
		o.cause = cause
		f.objections = append(f.objections, *o)
	}
}

// examine runs the guards that an approval can override.
func (r *Reviewer) examine(ctx context.Context, s Subject, p driver.Proposal) (found findings, _ error) {
	for _, o := range r.checkObjections(s, p) {
		found.object(changeset.FailedCheck, &o)
	}
	for _, o := range r.takeovers(p) {
		found.object(changeset.Takeover, &o)
	}
	if s.Adopts(p) {
		sources, o := r.checkAdoption(ctx, r.finder.initial(s), p)
		found.sources = sources
		found.object(changeset.Adoption, o)
	}
	if r.needsReview(s, p) {
		r.checkReview(ctx, r.finder.initial(s), p, &found)
	}
	found.object(changeset.Loss, r.checkLoss(s, p))
	unproven, err := r.unproven(ctx, s, p)
	found.object(changeset.Unproven, unproven)
	return found, cmp.Or(ctx.Err(), err)
}

// checkReview compares a plan with the reviewed ones. The mode decides which differences are an objection, and which a warning.
func (r *Reviewer) checkReview(ctx context.Context, s Subject, p driver.Proposal, found *findings) {
	quiet := r.policy.Quiet && !s.AwaitsReview
	if quiet && r.deletionsOf(p).isEmpty() { // this saves the requests to the forge
		return
	}
	sources, unreviewed := r.compare(ctx, s, p, reviewedPlan.allChanges)
	if unreviewed == nil {
		found.sources = sources
		return
	}
	var blocking *objection
	if mode := r.modeOf(s); mode == Require {
		blocking = unreviewed
	} else if mode.guardsDeletions() {
		blocking = r.checkDeletions(ctx, s, p, unreviewed)
	}
	found.object(changeset.Unreviewed, blocking)
	switch {
	case quiet, blocking != nil && len(blocking.changes) == len(unreviewed.changes):
	case unreviewed.runWarning != "":
		found.runWarning = unreviewed.runWarning
	default:
		found.warning = unreviewed.String()
	}
}

// checkObjections returns the objection of a failed plan check, if there is one.
func (r *Reviewer) checkObjections(s Subject, p driver.Proposal) []objection {
	if s.FailedCheck == nil {
		return nil
	}
	return []objection{{summary: "the plan check failed", lines: []string{s.FailedCheck.Error()}, changes: r.changesOf(p)}}
}

// once returns a warning the first time that it is given, and otherwise "".
func (r *Reviewer) once(warning string) string {
	r.mu.Lock()
	defer r.mu.Unlock()
	if slices.Contains(r.runWarnings, warning) {
		return ""
	}
	r.runWarnings = append(r.runWarnings, warning)
	return warning
}

// modeOf returns the mode that applies to a subject.
func (r *Reviewer) modeOf(s Subject) Mode {
	if s.AwaitsReview {
		return Require
	}
	return r.policy.Mode
}

// needsReview reports whether a plan must be compared with the reviewed ones.
func (r *Reviewer) needsReview(s Subject, p driver.Proposal) bool {
	switch {
	case s.Adopts(p) && (p.Adoption == nil || p.EmptyState): // checkAdoption covers the whole plan
		return false
	case r.modeOf(s) == Off, s.Rollback:
		return false
	}
	return !s.Repair || r.destructive(p) != nil
}

// compare reads reviewed plans, newest first, until they cover the proposal. The objection is nil if they do. count returns
// the changes of a reviewed plan that count.
func (r *Reviewer) compare(ctx context.Context, s Subject, p driver.Proposal,
	count func(reviewedPlan) []changeset.Change) (sources []string, o *objection) {
	o = &objection{summary: "the plan has changes that were not reviewed"}
	differences := changeset.Compare(p.Resources, nil, r.redact)
	var notes []string
	switch {
	case p.Incomparable != "":
		o.summary = "the plan cannot be compared with a reviewed plan: " + p.Incomparable
	case len(differences) == 0:
		return nil, nil
	default:
		var reviewed []changeset.Change
		for plan, problem := range r.finder.reviewedPlans(ctx, s) {
			if errors.Is(problem, ErrNoForge) && len(sources) == 0 {
				o.runWarning = errors.Unwrap(problem).Error()
			}
			if problem != nil {
				notes = append(notes, problem.Error())
				continue
			}
			changes := count(plan)
			if len(changes) == 0 {
				continue
			}
			sources = append(sources, plan.source)
			reviewed = append(reviewed, changes...)
			if differences = changeset.Compare(p.Resources, reviewed, r.redact); len(differences) == 0 {
				return sources, nil
			}
		}
	}
	o.differences = differences
	o.compared = len(sources) > 0
	for _, d := range differences {
		o.lines = append(o.lines, d.String())
		o.changes = append(o.changes, d.Change)
	}
	if len(sources) > 0 {
		o.notes = append(o.notes, "Compared with "+strings.Join(sources, ", ")+".")
	} else if p.Incomparable == "" {
		o.notes = append(o.notes, "No plan reviewed since the Unit's last deployment shows changes to it.")
	}
	o.notes = append(o.notes, callerNotes(p, differences)...)
	const maxNotes = 5
	notes = notes[:min(len(notes), maxNotes)]
	o.notes = append(o.notes, notes...)
	newAndUnreviewed := s.Receipt == nil && len(sources) == 0
	destroysNothing := p.Incomparable == "" && r.destructive(p) == nil
	if newAndUnreviewed && destroysNothing && o.runWarning == "" {
		o.runWarning = strings.Join(append([]string{"new Units have none"}, notes...), "; ")
	}
	return nil, o
}

// changesOf returns the redacted changes of a plan.
func (r *Reviewer) changesOf(p driver.Proposal) (changes []changeset.Change) {
	for _, resource := range p.Resources {
		changes = append(changes, resource.Change(r.redact))
	}
	return changes
}
