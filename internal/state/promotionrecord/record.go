// Package promotionrecord encodes and decodes the record of promoted Units on a desired branch.
//
// A Promotion document has one set of commits. Under promote: proven, services are released one at a time and each Unit has its
// own source revision, so this record keeps the commits of every Unit. Package origin reads it from a branch.
package promotionrecord

import (
	"errors"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// The files that promotions add to a desired branch.
const (
	// Path holds the Record.
	Path = ".gitopsctr/promoted-units.json"
	// PlanPath holds the last plan record that was published with its promotion.
	PlanPath = ".gitopsctr/promotion-plan.json"
)

const kind = "PromotedUnits"

// A Record holds the last promotion of each Unit.
type Record struct {
	// Selection is the selection of Units that the newest promotion was asked for.
	Selection resource.PromotionSelection
	Units     map[string]Unit
}

// A Unit is the last promotion of one Unit.
type Unit struct {
	// Promotion supplied its document and its fromPromotion values. It is the zero value if no promotion has.
	Promotion resource.Promotion
	// Revision is the commit of its files, "" without a source.
	Revision string `json:"revision,omitzero"`
	// Unproven names the content that the source environment has not run, or is "".
	Unproven string `json:"unproven,omitzero"`
}

// stored is the file format of a Record. It groups the Units by promotion, so that each Promotion document is written once.
type stored struct {
	Schema     int                         `json:"schema"`
	Kind       string                      `json:"kind"`
	Selection  resource.PromotionSelection `json:"selection"`
	Promotions []storedPromotion           `json:"promotions"`
}

type storedPromotion struct {
	Promotion *document.Node  `json:"promotion,omitzero"`
	Units     map[string]Unit `json:"units"`
}

// Decode returns the record in the content of its file.
func Decode(data []byte) (*Record, error) {
	n, err := document.DecodeLenient(Path, data)
	if err != nil {
		return nil, err
	}
	file := document.As[stored](n)
	if file.Kind != kind || file.Schema != 1 {
		return nil, errors.New("it is not " + kind + " of schema 1")
	}
	record := &Record{Selection: file.Selection, Units: map[string]Unit{}}
	for _, group := range file.Promotions {
		p := &resource.Promotion{}
		if !group.Promotion.IsNull() {
			if p, err = resource.PromotionFromNode("", group.Promotion); err != nil {
				return nil, err
			}
		}
		for name, u := range group.Units {
			u.Promotion = *p
			record.Units[name] = u
		}
	}
	return record, nil
}

// Encode returns the content of the record's file. Promotions are sorted by the name of their first Unit.
func (r *Record) Encode() ([]byte, error) {
	file := stored{Schema: 1, Kind: kind, Selection: r.Selection}
	groups := map[resource.Promotion]map[string]Unit{}
	for _, name := range slices.Sorted(maps.Keys(r.Units)) {
		p := r.Units[name].Promotion
		if groups[p] == nil {
			groups[p] = map[string]Unit{}
			group := storedPromotion{Units: groups[p]}
			if p.Environment != "" {
				group.Promotion = p.Node().Without("$schema")
			}
			file.Promotions = append(file.Promotions, group)
		}
		groups[p][name] = r.Units[name]
	}
	return document.Encode(document.JSON, document.From(file))
}

// Unit returns the last promotion of a Unit, or the zero value. The record may be nil.
func (r *Record) Unit(name string) Unit {
	if r == nil {
		return Unit{}
	}
	return r.Units[name]
}

// Restore gives the named Units the entries that they have in an earlier record, which may be nil.
func (r *Record) Restore(earlier *Record, units []string) {
	for _, name := range units {
		r.Units[name] = earlier.Unit(name)
		if r.Units[name] == (Unit{}) {
			delete(r.Units, name)
		}
	}
}
