package origin

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
)

// Promotions returns the last promotion of every Unit, as a copy that the caller may change.
func (s Set) Promotions() (*promotionrecord.Record, error) {
	record, err := s.promotions()
	if err != nil {
		return nil, err
	}
	own := *record
	own.Units = maps.Clone(record.Units)
	return &own, nil
}

// ProvenPromotion returns a Unit's entry in the record of promoted Units, or the zero value. Unlike Of, it reads the files of the state
// and not of its commit, so it also answers in the plan of a promotion that is not published.
func (s Set) ProvenPromotion(unit string) (promotionrecord.Unit, error) {
	record, err := s.ProvenPromotions()
	return record.Unit(unit), err
}

// ProvenPromotions returns the whole record that ProvenPromotion reads, or nil. The caller must not change it.
func (s Set) ProvenPromotions() (*promotionrecord.Record, error) {
	tree := s.state.Desired.Tree
	files := tree.Files(promotionrecord.Path)
	if len(files) == 0 {
		return nil, nil
	}
	blob := files[0].Blob
	if record, known := s.reader.promotions.get(blob); known {
		return record, nil
	}
	data, err := tree.ReadFile(promotionrecord.Path)
	if err != nil {
		return nil, err
	}
	record, err := promotionrecord.Decode(data)
	if err != nil {
		return nil, err
	}
	return s.reader.promotions.put(blob, record), nil
}

// promotions returns the cached record of promoted Units. Before the first proven promotion, it derives one.
func (s Set) promotions() (*promotionrecord.Record, error) {
	if record, known := s.reader.promotions.get(s.desired.Revision()); known {
		return record, nil
	}
	record, err := RecordsAt(s.desired).Promoted()
	if err != nil {
		return nil, err
	}
	if record == nil {
		if record, err = s.derivePromotions(); err != nil {
			return nil, err
		}
	}
	return s.reader.promotions.put(s.desired.Revision(), record), nil
}

// derivePromotions builds the record for a desired commit that has none. A Stack's Unit gets the promotion in the Stack's
// projection context, and a direct Unit gets the environment's last promotion.
func (s Set) derivePromotions() (*promotionrecord.Record, error) {
	record := &promotionrecord.Record{Units: map[string]promotionrecord.Unit{}}
	roots, err := s.state.Roots.All()
	if err != nil {
		return nil, err
	}
	last, _ := RecordsAt(s.desired).Last() // a promotion replaces an invalid record
	for _, name := range slices.Concat(s.state.Names(), s.state.Blocks.Units()) {
		promotion := last
		if root := roots.Stack(resource.StackOf(name)); root != nil {
			promotion = s.promotionOfStack(root.Root)
		}
		if promotion == nil {
			continue
		}
		u := promotionrecord.Unit{Promotion: *promotion}
		if s.state.Blocks[name] != "" {
			u.Revision = promotion.SpecificationRevision
		}
		record.Units[name] = u
	}
	return record, nil
}

// promotionOfStack returns the promotion in a desired Stack's projection context, or nil.
func (s Set) promotionOfStack(root resource.Root) *resource.Promotion {
	file := stack.ContextPath(root.ContextDigest())
	data, _ := s.desired.ReadFile(file) // the projection reports a missing or damaged record
	c, err := stack.DecodeContext(file, s.state.Environment, data)
	if err != nil || c.Promotion == nil {
		return nil
	}
	p, _ := resource.PromotionFromNode(file, c.Promotion) // nil if it is invalid
	return p
}
