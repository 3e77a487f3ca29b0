package promote

import (
	"context"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotioncontent"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/operation"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// This file repeats a promotion from its recorded commits and selection. That is needed to publish a reviewed plan,
// and to verify a candidate behind a change gate.

// open returns the target of a request. If the run has a reviewed plan, it copies the planned source, commits and selection into
// the request.
func (op *Operation) open(ctx context.Context, r *Request) (*target, error) {
	reviewed := op.Apply.Runner.Review.Files
	if len(reviewed) == 0 {
		opening := *r
		if r.SourceDesiredRevision == LastPromoted { // if its source is gone, the remedy depends on the target's view
			opening.From = ""
		}
		return op.openPromotionTarget(ctx, opening)
	}
	planned := reviewed[0].Promotion
	if len(reviewed) > 1 || planned == nil {
		return nil, &operation.UsageError{Message: "a promotion takes one reviewed file, written by a successful promote --plan --out (the inputs plan and plan-out)"}
	}
	if option := op.contradiction(ctx, *r, planned); option != "" {
		return nil, contradicts(option)
	}
	named := r.SourceDesiredRevision
	r.From = planned.Source
	r.SpecificationRevision = planned.SpecificationRevision
	op.selectAgain(r, planned.Selection)
	if !r.LiftHold && len(planned.LiftsHolds) > 0 {
		r.LiftHold = true
		r.liftOnly = planned.LiftsHolds
	}
	t, err := op.openPromotionTarget(ctx, *r)
	if err != nil {
		return nil, err
	}
	t.reviewed = reviewed[0]
	t.variant = plannedVariant(t.reviewed)
	err = t.pinRecorded(ctx, &resource.Promotion{Environment: planned.Source, DesiredRef: t.fromRefs.Desired, ObservedRef: t.fromRefs.Observed,
		DesiredRevision: planned.DesiredRevision, ObservedRevision: planned.ObservedRevision})
	if err != nil {
		return nil, err
	}
	return t, t.checkPlannedRelease(ctx, *r, named)
}

// read returns the view of the target environment, and keeps its scope and rules. With a reviewed plan the view has the services that were
// declared then, so that the same Units are released.
func (t *target) read(ctx context.Context) (*environment.View, error) {
	view, err := t.op.Environments.Read(ctx, t.scope)
	if err != nil {
		return nil, err
	}
	t.scope, t.rules = view.Scope, view.Rules
	if t.reviewed != nil && view.Independent() {
		return view.WithServiceUnits(t.reviewed.Promotion.ServiceUnits), nil
	}
	return view, nil
}

// contradicts returns the error for an option that differs from the reviewed plan.
func contradicts(option string) error {
	return &operation.UsageError{Message: fmt.Sprintf("the reviewed plan was made with %s; leave that out, or plan again", option)}
}

// contradiction names an option of a request that differs from a planned promotion, or returns "".
func (op *Operation) contradiction(ctx context.Context, r Request, planned *changeset.Promotion) string {
	given, was := op.selection(r), planned.Selection
	hotfix, _ := op.Environments.Store.Resolve(ctx, r.SpecificationRevision) // an unknown commit is not the planned one
	switch {
	case r.From != "" && r.From != planned.Source:
		return "another source environment"
	case r.Hotfix && hotfix != planned.SpecificationRevision:
		return "another specification revision"
	case given.Limited() && !reflect.DeepEqual([][]string{given.Units, given.Stacks}, [][]string{was.Units, was.Stacks}):
		return "other Units or Stacks"
	case given.Files != nil && !slices.Equal(given.Files, was.Files), given.Partition != "" && given.Partition != was.Partition:
		return "other files or another partition"
	}
	return ""
}

// selection returns the stored form of a request's selection.
func (op *Operation) selection(r Request) resource.PromotionSelection {
	s := resource.PromotionSelection{Authored: r.Authored, Partition: r.Partition, Hotfix: r.Hotfix,
		Setting: r.SourceDesiredRevision == LastPromoted && !r.Hotfix,
		Units:   slices.Compact(slices.Sorted(slices.Values(r.Units))), Stacks: slices.Compact(slices.Sorted(slices.Values(r.Stacks)))}
	for _, file := range r.Files {
		if !filepath.IsAbs(file) {
			file = filepath.Join(op.Apply.Builder.Directory, file)
		}
		relative, _ := filepath.Rel(op.Apply.Builder.Root, file) // both are absolute
		s.Files = append(s.Files, filepath.ToSlash(relative))
	}
	return s
}

// selectAgain copies a stored selection into a request. It is the inverse of selection.
func (op *Operation) selectAgain(r *Request, s resource.PromotionSelection) {
	r.Files = nil
	r.Authored = s.Authored
	r.Partition = s.Partition
	r.Units = s.Units
	r.Stacks = s.Stacks
	r.Hotfix = s.Hotfix
	r.SourceDesiredRevision = "" // the source is pinned
	if s.Setting {
		r.SourceDesiredRevision = LastPromoted
	}
	for _, file := range s.Files {
		r.Files = append(r.Files, filepath.Join(op.Apply.Builder.Root, filepath.FromSlash(file)))
	}
}

// Recorded returns the scope and purpose with which a recorded promotion to an environment can be replayed.
func (op *Operation) Recorded(ctx context.Context, to string, recorded *resource.Promotion) (*environment.Scope, apply.Purpose, error) {
	r := Request{From: recorded.Environment, To: to, SpecificationRevision: recorded.SpecificationRevision}
	t, err := op.openRecorded(ctx, r, recorded)
	if err != nil {
		return nil, apply.Purpose{}, err
	}
	t.source.EvidenceBranch = t.evidenceBranch(ctx)
	if err := t.checkSourceClean(ctx); err != nil {
		return nil, apply.Purpose{}, err
	}
	if _, err := t.rules.Policy(); err != nil {
		return nil, apply.Purpose{}, err
	}
	if refusal := t.sourceRefusal(); refusal != nil {
		return nil, apply.Purpose{}, refusal
	}
	purpose, err := t.purpose(r)
	return t.scope, purpose, err
}

// A Variant holds the circumstances of a proven promotion that its candidate does not record.
type Variant struct {
	// LateHotfix is set for a hotfix whose Units were promoted again between its plan and its publication.
	LateHotfix bool
	// Settings is the rule of the release that made the promotion.
	Settings promotioncontent.SettingsRule
}

// isLegacy reports whether a release up to d40b0358 made the promotion.
func (v Variant) isLegacy() bool { return v.Settings != promotioncontent.OwnSettings }

// VariantsOf returns the variants that a promotion may have been made in, the usual one first.
func VariantsOf(selection resource.PromotionSelection) []Variant {
	var variants []Variant
	for _, rule := range []promotioncontent.SettingsRule{promotioncontent.OwnSettings, promotioncontent.PairedSettings, promotioncontent.SharedSettings} {
		variants = append(variants, Variant{Settings: rule})
		if selection.Hotfix {
			variants = append(variants, Variant{Settings: rule, LateHotfix: true})
		}
	}
	return variants
}

// RecordedProven returns the Applier that replays a recorded proven promotion on a view. gateCovers is the value for
// Request.GateCovers.
func (op *Operation) RecordedProven(ctx context.Context, view *environment.View, recorded *resource.Promotion,
	selection resource.PromotionSelection, gateCovers string, variant Variant) (*apply.Applier, error) {
	r := Request{From: recorded.Environment, To: view.Environment, SpecificationRevision: recorded.SpecificationRevision, GateCovers: gateCovers}
	op.selectAgain(&r, selection)
	t, err := op.openRecorded(ctx, r, recorded)
	if err != nil {
		return nil, err
	}
	t.variant = variant
	t.policy = &environment.Policy{Policy: resource.Policy{Promote: resource.PromoteProven}}
	return t.applier(ctx, r, view)
}

// openRecorded returns the target of a request, with the source pinned to the commits of a recorded promotion.
func (op *Operation) openRecorded(ctx context.Context, r Request, recorded *resource.Promotion) (*target, error) {
	t, err := op.openPromotionTarget(ctx, r)
	if err != nil {
		return nil, err
	}
	t.rules = op.Environments.ReadRules(ctx, t.scope)
	return t, t.pinRecorded(ctx, recorded)
}
