package inputs

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// Digest identifies the input files of a desired Unit in the tree of its revision. Unlike that revision, it stays the same while commits
// change only other files.
func Digest(drivers driver.Registry, u Unit, tree *source.Index) string {
	var parts []string
	for _, part := range driver.Tagged(declaredParts(u.analyze(drivers, tree.FileSystem()), u, tree)) {
		parts = append(parts, part.Path+" "+contentOf(part, tree))
	}
	slices.Sort(parts)
	selected := cmp.Or(u.Source.InputHash, u.Source.Revision)
	return document.SHA256Hex([]byte(selected + "\n" + strings.Join(parts, "\n")))
}

// ExternalChanges identifies the changes of a Unit between two commits that its input hash does not show. It returns the path and both
// contents of each local module and link target that differs, sorted. If the commit from is lost, its ID stands for the contents of
// those that the Unit still has.
func (c *Comparer) ExternalChanges(ctx context.Context, u Unit, from, to string) (changes []string, _ error) {
	if from == to {
		return nil, nil
	}
	after, err := c.analyzer.Index(ctx, to)
	if err != nil {
		return nil, err
	}
	before, parts, err := c.externalSince(ctx, u, from, after)
	if errors.Is(err, gitstate.ErrNoCommit) {
		if len(driver.Tagged(c.External(u, after))) == 0 { // as in SameExternal
			return nil, nil
		}
		return []string{from}, nil
	}
	if err != nil || len(parts) == 0 {
		return nil, err
	}
	hashed := selection{} // a driver may also name files that the hash has, such as var files
	hashed.addSource(before, u.Source)
	hashed.addSource(after, u.Source)
	for _, part := range parts {
		had, has := contentOf(part, before), contentOf(part, after)
		if had == has && part.Relevant == nil { // a mode may differ
			had, has = before.FullID(part.Path), after.FullID(part.Path)
		}
		target, _ := after.Real(part.Path)
		inHash := !part.Untagged && hashed[cmp.Or(target, part.Path)]
		if had != has && !inHash && (!part.Untagged || differs(part, before, after)) {
			changes = append(changes, part.Path+" "+had+" "+has)
		}
	}
	slices.Sort(changes)
	return changes, nil
}

func contentOf(part driver.Part, tree *source.Index) string {
	if part.Relevant != nil {
		return document.SHA256Hex([]byte(part.Relevant(tree.FileSystem())))
	}
	return tree.ID(part.Path)
}
