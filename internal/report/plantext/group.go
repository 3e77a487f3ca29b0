package plantext

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
)

// A Group is a block, and the other resources that have the same update.
type Group struct {
	Block
	// Others are the addresses of those resources. A distinct change has none.
	Others []string
}

// Groups returns the blocks in the order of a review, without the legend: the losses, the other distinct blocks, and then the repeated
// updates, with the smallest group first. Updates are the same if their notes, paths and changed lines are equal.
func (p Plan) Groups() []Group {
	var losses, others []Group
	indexOf := map[string]int{} // in others, by signature
	for _, b := range p.Blocks {
		switch {
		case b.Role == Legend:
		case b.Action.Loses():
			losses = append(losses, Group{Block: b})
		case !b.showsUpdate():
			others = append(others, Group{Block: b})
		default:
			signature := strings.Join(b.signature, "\n")
			if i, found := indexOf[signature]; found {
				others[i].Others = append(others[i].Others, b.Address)
				continue
			}
			indexOf[signature] = len(others)
			others = append(others, Group{Block: b})
		}
	}
	slices.SortStableFunc(others, func(a, b Group) int { return cmp.Compare(len(a.Others), len(b.Others)) })
	return append(losses, others...)
}

// showsUpdate reports whether the block compares two versions of a resource. A heading alone does not.
func (b *Block) showsUpdate() bool {
	if b.Action == changeset.Create {
		return b.hasOldLines
	}
	return b.Action == changeset.Update && len(b.Lines) > 1
}
