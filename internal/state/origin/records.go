package origin

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
)

// Records are the files that promotions have written to one desired commit. They describe promotions as a whole. For the commits of
// one Unit use Set.Of, which also covers the states without a record of promoted Units.
type Records struct{ desired *gitstate.Snapshot }

// RecordsAt returns the records of a desired commit.
func RecordsAt(desired *gitstate.Snapshot) Records { return Records{desired} }

// Last returns the newest promotion, or nil.
func (r Records) Last() (*resource.Promotion, error) {
	file, err := r.lastFile()
	if err != nil || file == "" {
		return nil, err
	}
	return document.Read(r.desired, file, resource.DecodePromotion)
}

// LastID identifies the result of Last without decoding it. It is "" if there has been no promotion.
func (r Records) LastID() (string, error) {
	file, err := r.lastFile()
	return r.desired.BlobID(file), err
}

// SameLast reports whether another desired commit has the same newest promotion.
func (r Records) SameLast(other *gitstate.Snapshot) bool {
	differs := func(path string) bool { return r.desired.BlobID(path) != other.BlobID(path) }
	return !slices.ContainsFunc(resource.Representations(resource.PromotionStem), differs)
}

// Promotes reports whether the commit is a promotion that includes a Unit. parent is the commit before it. A rollback restores records
// too, which the caller must rule out.
func (r Records) Promotes(parent *gitstate.Snapshot, unit string) bool {
	if !r.Proven() {
		return !r.SameLast(parent)
	}
	is, _ := r.Promoted() // an invalid record counts as none
	was, _ := RecordsAt(parent).Promoted()
	return is.Unit(unit) != was.Unit(unit)
}

func (r Records) lastFile() (string, error) {
	return resource.Representation(resource.PromotionStem, func(path string) bool { return r.desired.BlobID(path) != "" })
}

// Proven reports whether the commit has a record of promoted Units, which only proven promotions write.
func (r Records) Proven() bool { return r.PromotedID() != "" }

// Promoted returns the stored record of promoted Units, or nil.
func (r Records) Promoted() (*promotionrecord.Record, error) {
	if !r.Proven() {
		return nil, nil
	}
	data, err := r.desired.ReadFile(promotionrecord.Path)
	if err != nil {
		return nil, err
	}
	record, err := promotionrecord.Decode(data)
	if err != nil {
		return nil, fmt.Errorf("the record %s at desired revision %.12s: %w; restore the file from an earlier commit",
			promotionrecord.Path, r.desired.Revision(), err)
	}
	return record, nil
}

// PromotedID identifies the result of Promoted without decoding it. It is "" if there is no record.
func (r Records) PromotedID() string { return r.desired.BlobID(promotionrecord.Path) }

// Plan returns the last plan that was published with a promotion. It fails if there is none.
func (r Records) Plan() (*changeset.Record, error) {
	data, err := r.desired.ReadFile(promotionrecord.PlanPath)
	if err != nil {
		return nil, err
	}
	plan, err := changeset.Decode(bytes.NewReader(data))
	if err != nil {
		return nil, fmt.Errorf("%s at desired revision %.12s: %w", promotionrecord.PlanPath, r.desired.Revision(), err)
	}
	return plan, nil
}

// PlanID identifies the result of Plan without decoding it. It is "" if there is no plan.
func (r Records) PlanID() string { return r.desired.BlobID(promotionrecord.PlanPath) }

// LastPromotion returns the newest promotion, or nil. Like ProvenPromotion, it reads the files of the state.
func (s Set) LastPromotion() (*resource.Promotion, error) {
	tree := s.state.Desired.Tree
	file, err := resource.Representation(resource.PromotionStem, func(path string) bool { return len(tree.Files(path)) > 0 })
	if err != nil || file == "" {
		return nil, err
	}
	data, err := tree.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return resource.DecodePromotion(file, data)
}

// Hotfixes returns the hotfixes that were promoted without promote: proven.
func (r Records) Hotfixes() (promotionrecord.Hotfixes, error) {
	if r.HotfixesID() == "" {
		return nil, nil
	}
	data, err := r.desired.ReadFile(promotionrecord.HotfixesPath)
	if err != nil {
		return nil, err
	}
	hotfixes, err := promotionrecord.DecodeHotfixes(data)
	if err != nil {
		return nil, fmt.Errorf("%s at desired revision %.12s: %w", promotionrecord.HotfixesPath, r.desired.Revision(), err)
	}
	return hotfixes, nil
}

// HotfixesID identifies the result of Hotfixes without decoding it.
func (r Records) HotfixesID() string { return r.desired.BlobID(promotionrecord.HotfixesPath) }
