package builder

import (
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
)

// Under promote: proven, a Unit takes its files and its promoted values from its own commits. A promotion in progress supplies these
// commits for the Units that it releases. The record on the desired branch has them for the other Units.

// withPromotedUnits reads the record of promoted Units, unless it is unchanged.
func (e Expansion) withPromotedUnits(view *environment.View, leftOut desired.LeftOut) (_ Expansion, err error) {
	b := e.builder
	blob := view.Promotions().PromotedID()
	key := cacheKey{state: blob, leftOut: leftOut}
	first := e.promotedFor == nil
	if !first && e.promotedFor.equal(key) {
		return e, nil
	}
	e.promotedFor = &key
	e.promotedUnits = nil
	e.projection = nil
	switch {
	case b.Promoting != nil && b.Promoting.Proven != nil:
		e.promotedUnits, err = b.withReleased(view, leftOut)
	case b.Promoting != nil || b.Request.NextPromotion || blob == "":
		// No record applies.
	case e.Documents.FromDesiredState || e.Documents.Followed != "":
		e.promotedUnits, err = view.Promotions().Promoted()
	default:
		return e.repeatingPromotion(view, first)
	}
	return e, err
}

// repeatingPromotion handles documents that are read again from the last promoted commit, as in an approved chain. It reads the record of
// promoted Units. If restrict is set, it also limits the documents to the Units and template texts that the promotion released.
func (e Expansion) repeatingPromotion(view *environment.View, restrict bool) (Expansion, error) {
	last, err := view.Promotions().Last()
	if err != nil || last == nil || last.SpecificationRevision != e.Documents.Revision {
		return e, err
	}
	if e.promotedUnits, err = view.Promotions().Promoted(); err != nil || !restrict {
		return e, err
	}
	var released []string
	for name, u := range e.promotedUnits.Units {
		if u.Promotion.SpecificationRevision == last.SpecificationRevision && !keepsEarlierProjection(view, name) {
			released = append(released, name)
		}
	}
	documents := e.Documents.Restrict(released)
	roots, err := view.State.Roots.All()
	for i, t := range documents.Templates {
		if root := roots.Template(t.Name); root != nil && !t.Spec.Has("source") {
			documents.Templates[i] = t.WithText(root)
		}
	}
	e.Documents = documents
	return e, err
}

// keepsEarlierProjection reports whether a Unit still has the document from an earlier version of its Stack or template, because the
// promotion that changed them left the Unit out.
func keepsEarlierProjection(view *environment.View, name string) bool {
	roots, _ := view.State.Roots.All() // the projection reports an unreadable root
	owner := roots.Stack(resource.StackOf(name))
	return owner != nil && view.State.Blocks[name] == "" && !stack.IsBound(owner.Spec, path.Base(name))
}

// withReleased returns the view's record of promoted Units, updated with the Units that the promotion in progress releases.
func (b *Builder) withReleased(view *environment.View, leftOut desired.LeftOut) (*promotionrecord.Record, error) {
	record, err := view.Origins().Promotions()
	if err != nil {
		return nil, err
	}
	record.Selection = b.Promoting.Proven.Selection
	for name, u := range b.Promoting.Proven.Units {
		if !leftOut.Has(name) {
			record.Units[name] = u
		}
	}
	return record, nil
}

// pinned pins each declaration to the commits in the record of promoted Units. A Unit without a recorded commit keeps its current
// files.
func (e Expansion) pinned(ctx context.Context, view *environment.View) (_ Expansion, err error) {
	// An incremental build needs the same list of declarations, so it is copied only if one of them changes.
	unpinned := func(d desired.Declaration) bool { return d.Unit != nil && d.Promoted == nil }
	if e.promotedUnits == nil || !slices.ContainsFunc(e.Documents.Declarations, unpinned) {
		return e, nil
	}
	pinned := *e.Documents
	pinned.Declarations = slices.Clone(pinned.Declarations)
	pinned.expanded = true
	for i := range pinned.Declarations {
		d := &pinned.Declarations[i]
		if !unpinned(*d) {
			continue
		}
		u := e.promotedUnits.Unit(d.Name())
		if current := view.State.Unit(d.Name()); u.Revision == "" && current != nil && current.Source() != nil {
			u.Revision = current.Source().Revision
		}
		if u.Promotion.Environment != "" && (d.Imports != nil || desired.ReadsPromotion(*d)) {
			if d.Promotion, err = e.builder.openRecorded(ctx, u.Promotion.Node()); err != nil {
				return e, err
			}
		}
		files := &desired.PromotedFiles{}
		if u.Revision != "" && d.Unit.Source() != nil && !d.FixedSource {
			if files.Tree, err = e.builder.treeToHash(ctx, d, u.Revision); err != nil {
				return e, fmt.Errorf("Unit %s: its promoted source: %w", d.Name(), err)
			}
			files.Revision = u.Revision
			d.Pinning = desired.MoveIfChanged
		}
		d.Promoted = files
	}
	e.Documents = &pinned
	return e, nil
}

// treeToHash returns the tree from which a declaration's input hash is computed, for the files of a revision. For a direct Unit, the
// documents of the request replace those of that revision (see OverlaySource).
func (b *Builder) treeToHash(ctx context.Context, d *desired.Declaration, revision string) (*source.Index, error) {
	if d.Owner != nil {
		return b.reader.Analyzer.Index(ctx, revision)
	}
	if revision == b.documents.Revision {
		return b.documents.Index, nil
	}
	if known := b.cache.overlays[revision]; known != nil {
		return known, nil
	}
	commit, err := b.reader.Store.SourceSnapshot(ctx, revision)
	if err != nil {
		return nil, err
	}
	b.cache.overlays[revision], err = b.documents.overlay(source.OfCommit(commit))
	return b.cache.overlays[revision], err
}

// recordPromoted writes the record of promoted Units into the candidate of a proven promotion. If the candidate is built from documents
// to which no record applies, it removes the record, which would no longer describe the Units.
func (e Expansion) recordPromoted(c *desired.Candidate) error {
	if e.promotedUnits == nil && !e.Documents.Empty() {
		c.Remove(promotionrecord.Path)
	}
	if e.builder.Promoting == nil || e.builder.Promoting.Proven == nil {
		return nil
	}
	record := promotionrecord.Record{Selection: e.promotedUnits.Selection, Units: map[string]promotionrecord.Unit{}}
	for name, u := range e.promotedUnits.Units {
		d, decided := c.Decision(name)
		if d.Source != nil {
			u.Revision = d.Source.Revision // an earlier commit, if the files are the same
		}
		if decided || c.Blocks[name] != "" {
			record.Units[name] = u
		}
	}
	data, err := record.Encode()
	if err != nil {
		return err
	}
	c.Put(promotionrecord.Path, desired.File{Blob: document.BlobID(data), Content: data})
	return nil
}
