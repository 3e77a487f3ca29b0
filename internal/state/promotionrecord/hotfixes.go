package promotionrecord

import (
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// HotfixesPath holds the Hotfixes of an environment without promote: proven. They are not in the Promotion document, because the Python
// implementation would refuse that.
const HotfixesPath = ".gitopsctr/hotfixes.json"

const (
	hotfixesKind = "Hotfixes"
	// retainedHotfixes limits the size of the record.
	retainedHotfixes = 50
)

// Hotfixes are the latest promotions whose commit the user has named, oldest first. An entry stays when its files are replaced, because
// a rollback can bring them back.
type Hotfixes []Hotfix

// A Hotfix is one such promotion.
type Hotfix struct {
	// Revision is its commit.
	Revision string `json:"revision"`
	// Replaced has, for each source directory that it gave new files, the commit of the earlier files. That is "" for a new Unit.
	Replaced map[string]string `json:"replaced"`
}

type storedHotfixes struct {
	Schema   int      `json:"schema"`
	Kind     string   `json:"kind"`
	Hotfixes Hotfixes `json:"hotfixes"`
}

// DecodeHotfixes returns the hotfixes in the content of their file.
func DecodeHotfixes(data []byte) (Hotfixes, error) {
	n, err := document.DecodeLenient(HotfixesPath, data)
	if err != nil {
		return nil, err
	}
	file := document.As[storedHotfixes](n)
	if file.Kind != hotfixesKind || file.Schema != 1 {
		return nil, errors.New("it is not " + hotfixesKind + " of schema 1")
	}
	return file.Hotfixes, nil
}

// Encode returns the content of the file.
func (h Hotfixes) Encode() ([]byte, error) {
	return document.Encode(document.JSON, document.From(storedHotfixes{Schema: 1, Kind: hotfixesKind, Hotfixes: h}))
}

// With returns the list with a further hotfix, unless it has all of that already, as when a promotion is repeated.
func (h Hotfixes) With(next Hotfix) Hotfixes {
	for directory := range next.Replaced {
		isKnown := slices.ContainsFunc(h, func(earlier Hotfix) bool {
			_, found := earlier.Replaced[directory]
			return found && earlier.Revision == next.Revision
		})
		if !isKnown {
			return slices.Concat(h[max(0, len(h)+1-retainedHotfixes):], Hotfixes{next})
		}
	}
	return h
}
