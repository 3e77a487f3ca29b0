package inputs

import (
	"context"
	"errors"
	"slices"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
)

// External returns the inputs of a Unit in a tree that its input hash does not cover.
func (c *Comparer) External(u Unit, tree *source.Index) []driver.Part {
	return c.external(u.analyze(c.drivers, tree.FileSystem()), u, c.readsOf(u), tree)
}

// external returns the declaredParts of a Unit, and a part for each file that it copies, has read or enumerates.
func (c *Comparer) external(analysis driver.Analysis, u Unit, reads records.Reads, tree *source.Index) []driver.Part {
	parts := declaredParts(analysis, u, tree)
	files := tree.FilesRead(reads, c.isDocument)
	parts = append(parts, enumeratedParts(reads, files, tree)...)
	if analysis.CopiedFiles != nil {
		files = append(files, slices.DeleteFunc(analysis.CopiedFiles(), c.isDocument)...)
	}
	for _, file := range files {
		parts = append(parts, driver.Part{Path: file, Untagged: true})
	}
	return parts
}

// isPlainFile reports whether a part is a file that the Unit copies or has read. Reports name those like the files of its directory.
func isPlainFile(part driver.Part) bool { return part.Untagged && part.Name == "" }

// declaredParts returns the external inputs that the driver names, and the targets of links.
func declaredParts(analysis driver.Analysis, u Unit, tree *source.Index) []driver.Part {
	parts := slices.Clip(analysis.ExternalInputs())
	for _, target := range tree.LinksOut(u.Source) {
		parts = append(parts, driver.Part{Path: target, Name: "link target " + target})
	}
	for _, link := range tree.IndirectLinks(u.Source) {
		parts = append(parts, driver.Part{Path: link, Name: "the target of " + link, Untagged: true, Relevant: func(tree driver.Tree) string {
			target, _ := tree.Real(link) // a dangling link has none
			return target
		}})
	}
	return parts
}

// ChangedExternal names the external inputs of a Unit that differ between a commit and a tree, including those that only the commit has.
// The Unit then leaves that commit, although its input hash is the same.
func (c *Comparer) ChangedExternal(ctx context.Context, u Unit, from string, tree *source.Index) (names []string, _ error) {
	before, parts, err := c.externalSince(ctx, u, from, tree)
	var files []string
	for _, part := range parts {
		switch {
		case !differs(part, before, tree):
		case isPlainFile(part):
			files = append(files, part.Path)
		default:
			names = append(names, part.Name)
		}
	}
	if len(files) > 0 {
		names = append(names, wording.Some(files, 3))
	}
	return names, err
}

// SameExternal reports whether a Unit is known to have the same external inputs at two commits; the caller has compared its input hash.
// A lost commit from counts as equal unless the Unit has inputs such as local modules.
func (c *Comparer) SameExternal(ctx context.Context, u Unit, from, to string) bool {
	tree, err := c.analyzer.Index(ctx, to)
	if err != nil {
		return false
	}
	if len(driver.Tagged(c.External(u, tree))) > 0 {
		return c.Same(ctx, u, from, to)
	}
	changed, err := c.ChangedExternal(ctx, u, from, tree)
	return errors.Is(err, gitstate.ErrNoCommit) || (err == nil && len(changed) == 0)
}

// externalSince returns the external inputs of a Unit in a tree, those that it has lost since a commit, and the tree of that commit.
//
// Every run asks this for every unchanged Unit, and in a shallow clone each commit must be fetched. So the commit is read only for a Unit
// that has or seeks external inputs, and it is analyzed only if it has a sought file that the tree lacks.
func (c *Comparer) externalSince(ctx context.Context, u Unit, from string, tree *source.Index) (*source.Index, []driver.Part, error) {
	analysis := u.analyze(c.drivers, tree.FileSystem())
	reads := c.readsOf(u)
	parts := c.external(analysis, u, reads, tree)
	sought := soughtReads(reads)
	if analysis.SoughtInputs != nil {
		sought = append(sought, analysis.SoughtInputs()...)
	}
	if len(parts)+len(sought) == 0 {
		return nil, nil, nil
	}
	before, err := c.analyzer.Index(ctx, from)
	if err != nil {
		return nil, nil, err
	}
	if !slices.ContainsFunc(sought, func(pattern string) bool { return lostMatch(pattern, before, tree) }) {
		return before, parts, nil
	}
	present := map[string]bool{}
	for _, part := range parts {
		present[part.Path] = true
	}
	for _, former := range c.External(u, before) {
		if !present[former.Path] {
			parts = append(parts, former)
		}
	}
	return before, parts, nil
}

// lostMatch reports whether an entry of driver.Analysis.SoughtInputs matches a path that only the earlier tree has.
func lostMatch(pattern string, before, after *source.Index) bool {
	matches, _ := doublestar.Glob(before.FileSystem(), pattern, doublestar.WithNoFollow()) // a path need not be a valid pattern
	return pattern == "." || slices.ContainsFunc(append(matches, pattern), func(name string) bool {
		_, existed := before.Real(name)
		_, exists := after.Real(name)
		return existed && !exists
	})
}

// differs reports whether the content of a part differs between two trees in a way that matters to its Unit.
func differs(part driver.Part, a, b *source.Index) bool {
	return a.FullID(part.Path) != b.FullID(part.Path) && (part.Relevant == nil || part.Relevant(a.FileSystem()) != part.Relevant(b.FileSystem()))
}
