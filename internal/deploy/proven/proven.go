// Package proven chooses the content of a promotion under promote: proven (docs/spec/proven-promotions.md). It builds and publishes
// nothing.
//
// A promotion goes from a source environment to a target. The target keeps its own documents. Each of its Units has a counterpart in
// the source, and the input files that both use are its shared files. The Unit takes its files from a commit at which the shared files
// are those that the counterpart runs. Templates that both environments use get the source's text.
//
// For example, staging and prod both deploy modules/db, and staging runs it at commit A. HEAD has changed the module since. A promotion
// from staging gives prod its documents of HEAD, but the module of A.
//
// Content is proven if the source has deployed it successfully. A Unit is released if the promotion includes it. The "text" of a template
// is its content; see texts.go. "The request" means the target's documents at the commit that is promoted, which is the specification
// revision.
//
// A hotfix and a setting start from the content that the target runs instead; see patch.go.
package proven

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/promoted"
)

// A Request is one promotion.
type Request struct {
	Selection resource.PromotionSelection
	// Source is the source's state. It is pinned, but not yet checked to be clean.
	Source *promotion.Source
	// From is the source environment.
	From *environment.Scope
	// Target is the current state of the target.
	Target *environment.View
	// Trial is a Builder with the target's documents. Choose changes and expands them, so it must not be used for a build afterwards.
	Trial *builder.Builder
	// KeepValues is set if Source is the state that the Units of a hotfix or setting were last promoted from. Each Unit then keeps the
	// promoted values of its own last promotion.
	KeepValues bool
}

// A Release is the content of a promotion.
type Release struct {
	// Units are the released Units. The Promotion field of each has only the commits that the Unit keeps; Promoted fills in the rest.
	Units map[string]promoted.Unit
	// Complete is set if no document is left out.
	Complete bool
	// Needed are the Units that must be clean in the source; nil for all.
	Needed []string
	// Values has, for each Unit of the source, the producers whose current values it must have run with.
	Values map[string][]string
	// Fork is the fork point of a hotfix, if it has one.
	Fork string
	// Keeps is set if a Unit keeps documents, files or values that differ from those of the hotfix.
	Keeps bool
	// Notes describe the commits that the promotion brings and holds back. Warnings describe its risks.
	Notes, Warnings []report.Note
	// Unproven describes the new content that the source has not run.
	Unproven []string
	// promotedValues are kept for DescribeDigests.
	promotedValues []promotedValues
}

// Names returns the released Units, sorted.
func (r *Release) Names() []string { return slices.Sorted(maps.Keys(r.Units)) }

// Promoted returns the entries of the released Units for the record of a promotion.
func (r *Release) Promoted(p resource.Promotion) map[string]promoted.Unit {
	units := map[string]promoted.Unit{}
	for name, u := range r.Units {
		documents := cmp.Or(u.Promotion.SpecificationRevision, p.SpecificationRevision)
		if u.Promotion.Environment == "" {
			u.Promotion = p
		}
		u.Promotion.SpecificationRevision = documents
		units[name] = u
	}
	return units
}

// A chooser holds the state of one call of Choose, and fills in its Release.
type chooser struct {
	Request
	reader    *builder.Reader
	documents *builder.Documents // the target's documents, which are those of Trial
	source    *observed.State    // the pinned state of the source environment
	previous  *promoted.Record   // the last promotion of each Unit of the target
	files     *inputs.Comparer

	units map[string]*unit
	// members are the Units of each Stack among the documents, sorted.
	members map[string][]string
	// skippedStacks maps each Stack that cannot be released to the reason.
	skippedStacks map[string]string
	// shared has the source's copies of the templates that both environments take from the same file.
	shared map[string]*observed.Root
	// texts caches textOf, by the digest of the projection.
	texts map[string]*observed.Root
	// authored caches authoredUnits. unreadable is the reason why it is incomplete, or nil.
	authored   map[string]*desired.Declaration
	unreadable error

	patch
	release Release
}

// A unit is a declared Unit of the target, with the choices made for it.
type unit struct {
	*desired.Declaration
	// current is its desired document in the target, or nil. Before a rename it has another name.
	current *observed.Unit
	// counterpart is the corresponding Unit of the source, or nil.
	counterpart *observed.Unit
	// skipped is the reason why it cannot be released, or "".
	skipped string
	// omitted is set if a patch has nothing for it, and leaves it out.
	omitted bool
	// choice is its entry in Release.Units.
	choice promoted.Unit
	// newFiles is set if a patch changes its files.
	newFiles bool
	// needsProof is set if it gets content because its counterpart runs it. The counterpart must then be clean.
	needsProof bool
}

// formerName returns the name that the Unit has in the target, which differs before a rename.
func (u *unit) formerName() string {
	if u.current != nil {
		return u.current.Name
	}
	return u.Name()
}

// Choose returns the content of a promotion. It chooses the template texts, expands the Stacks, selects the Units, chooses the commit of
// each Unit's files, and finds the Units that must be clean in the source. The chosen texts, and the documents that a patch keeps,
// replace those in the documents of r.Trial.
func Choose(ctx context.Context, reader *builder.Reader, r Request) (_ *Release, err error) {
	c := &chooser{Request: r, reader: reader, documents: r.Trial.Documents, units: map[string]*unit{}, members: map[string][]string{},
		skippedStacks: map[string]string{}, shared: map[string]*observed.Root{}, texts: map[string]*observed.Root{}, patch: newPatch()}
	if c.source, err = r.Source.State(); err != nil {
		return nil, err
	}
	if c.previous, err = r.Target.Origins().Promotions(); err != nil {
		return nil, err
	}
	if c.files, err = reader.NewComparer().WithoutDocuments(r.Target.Project, c.documents.Source); err != nil {
		return nil, err
	}
	if c.isPatch() {
		if err := c.compose(ctx); err != nil {
			return nil, err
		}
	}
	if err := c.chooseTemplates(ctx); err != nil {
		return nil, err
	}
	if err := c.readUnits(ctx); err != nil {
		return nil, err
	}
	selected, err := c.selectUnits()
	if err != nil {
		return nil, err
	}
	for _, name := range selected {
		if err := c.chooseFiles(ctx, c.units[name]); err != nil {
			return nil, fmt.Errorf("%s cannot be promoted: %w", name, err)
		}
	}
	if err := c.collect(selected); err != nil {
		return nil, err
	}
	if err := c.checkOtherStacks(); err != nil {
		return nil, err
	}
	if err := c.requireProof(ctx, selected); err != nil {
		return nil, err
	}
	return &c.release, c.describe(ctx)
}

// readUnits expands the documents of the target.
func (c *chooser) readUnits(ctx context.Context) error {
	declarations, err := c.Trial.Authored(ctx, c.Target)
	if err != nil {
		return err
	}
	for _, name := range slices.Sorted(maps.Keys(declarations)) {
		c.units[name] = &unit{Declaration: declarations[name], current: c.currentOf(declarations[name])}
		if stack := resource.StackOf(name); stack != "" {
			c.members[stack] = append(c.members[stack], name)
		}
	}
	return nil
}

// collect puts the selected Units into the Release, except those that are skipped. Skipping a Unit that the user named is an error.
func (c *chooser) collect(selected []string) error {
	c.skipDependents(selected)
	c.release.Units = map[string]promoted.Unit{}
	for _, name := range selected {
		switch u := c.units[name]; {
		case u.omitted:
		case u.skipped == "":
			c.release.Units[name] = u.choice
		case c.isNamed(name):
			return fmt.Errorf("%s cannot be promoted: %s", name, u.skipped)
		default:
			c.release.Warnings = append(c.release.Warnings, report.Notef("SKIPS", "%s is not promoted: %s", name, u.skipped))
		}
	}
	c.release.Complete = len(c.release.Units) == len(c.units) && len(c.skippedStacks) == 0 && !c.partial
	return nil
}
