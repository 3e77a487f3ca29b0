package plans

import (
	"fmt"
	"slices"
	"strings"

	tfjson "github.com/hashicorp/terraform-json"
)

// A removal is the planned destruction or replacement of an object. A replacement that only an unknown value causes may not happen.
type removal struct {
	address string
	// id is the object's ID, or "" if its successor may get the same one.
	id      string
	certain bool
	// causes is a text with the present values of the unknown arguments that force the replacement.
	causes string
}

func removalOf(r *tfjson.ResourceChange) removal {
	before, unknown := partsOf(r.Change.Before), partsOf(r.Change.AfterUnknown)
	found := removal{address: r.Address, id: generatedID(before), certain: r.Change.Actions.Delete()}
	for name := range strings.SplitSeq(forcedBy(r.Change), ", ") {
		if anyTrue(unknown[name]) {
			found.causes += fmt.Sprintln(before[name])
		} else if name != "" {
			found.certain = true
		}
	}
	return found
}

// generatedID returns the ID among an object's attributes. It returns "" if that is made from another attribute, as from the name of a
// bucket, or is so short that other values may contain it by chance.
func generatedID(attributes map[any]any) string {
	const distinctive = 8
	id, _ := attributes["id"].(string)
	segments := strings.FieldsFunc(id, func(r rune) bool { return strings.ContainsRune("/:,|", r) })
	for name, value := range attributes {
		text, _ := value.(string)
		isPart := slices.Contains(segments, text) || (len(text) >= distinctive && strings.Contains(id, text))
		if name != "id" && isPart {
			return ""
		}
	}
	if len(id) < distinctive {
		return ""
	}
	return id
}

// CertainLosses returns the addresses of the objects that the apply destroys or replaces whatever the unknown values turn out to be, and
// those of their IDs that never return. lostIDs are such IDs of other plans. An unknown argument that holds one of them now must change.
func (p *Plan) CertainLosses(lostIDs []string) (addresses, ids []string) {
	open := p.removals
	for news := lostIDs; ; {
		var possible []removal
		known := len(ids)
		for _, r := range open {
			if !r.certain && !slices.ContainsFunc(news, func(id string) bool { return strings.Contains(r.causes, id) }) {
				possible = append(possible, r)
				continue
			}
			addresses = append(addresses, r.address)
			if r.id != "" {
				ids = append(ids, r.id)
			}
		}
		if open, news = possible, ids[known:]; len(news) == 0 {
			return addresses, ids
		}
	}
}
