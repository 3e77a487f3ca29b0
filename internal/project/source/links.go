package source

import (
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// LinksOut returns the sorted paths of content that a Unit's inputs reach only through symbolic links. The input hash
// covers a link's text, not its target, so callers compare these paths separately. An invalid selection has no links.
func (x *Index) LinksOut(src *resource.Source) []string {
	if !x.hasLinks {
		return nil
	}
	at, err := x.lookup(src.Path)
	if err != nil || at == nil {
		return nil
	}
	selected, err := x.Select(src)
	if err != nil {
		return nil
	}
	hashed := make(map[string]bool, len(selected))
	for _, in := range selected {
		hashed[in.File.Path] = true
	}
	found := map[string]bool{}
	if src.Inputs == nil && x.IsLink(src.Path) {
		found[path.Clean(src.Path)] = true
	}
	for _, in := range selected {
		if !in.File.Symlink() {
			continue
		}
		target, err := x.lookup(in.File.Path)
		if err != nil || target == nil {
			continue // a broken link reaches no content
		}
		unhashedFile := !target.dir() && !hashed[target.file.Path]
		if !target.below(at) || unhashedFile {
			found[target.file.Path] = true
		}
	}
	return slices.Sorted(maps.Keys(found))
}

// IsLink reports whether the last component of a path is a symbolic link.
func (x *Index) IsLink(name string) bool {
	name = path.Clean(name)
	parent, err := x.lookup(path.Dir(name))
	if err != nil || parent == nil {
		return false
	}
	e := parent.child(path.Base(name))
	return e != nil && e.file.Symlink()
}

// LinkTargets returns the resolved targets of the links below a path, and of the links below those targets.
func (x *Index) LinkTargets(name string) (targets []string) {
	for _, link := range x.linksBelow(name) {
		if target, exists := x.Real(link); exists {
			targets = append(targets, target)
		}
	}
	return targets
}

// linksBelow returns the links that a walk from a path meets if it follows them.
func (x *Index) linksBelow(name string) (links []string) {
	if !x.hasLinks {
		return nil
	}
	seen := map[string]bool{}
	for queue := []string{name}; len(queue) > 0; queue = queue[1:] {
		for f := range x.Below(queue[0]) {
			if f.Symlink() && !seen[f.Path] {
				seen[f.Path] = true
				links = append(links, f.Path)
				queue = append(queue, f.Path)
			}
		}
	}
	return links
}

// LinksPassed returns the links that decide what a path and the links below it lead to.
func (x *Index) LinksPassed(name string) (links []string) {
	for _, start := range append(x.linksBelow(name), name) {
		links = x.appendPassed(links, start)
	}
	return links
}

// appendPassed adds the links that resolving a path passes to a list, unless it has them.
func (x *Index) appendPassed(links []string, name string) []string {
	at := "."
	for part := range strings.SplitSeq(name, "/") {
		dir, exists := x.Real(at)
		if !exists || !x.hasLinks {
			break
		}
		at = path.Join(dir, part)
		if !x.IsLink(at) || slices.Contains(links, at) {
			continue
		}
		links = append(links, at)
		if text, err := x.linkText(at); err == nil && !path.IsAbs(text) { // an unreadable link is reported when it is hashed or checked out
			links = x.appendPassed(links, dir+"/"+text)
		}
	}
	return links
}

// IndirectLinks returns the links among a Unit's inputs that dangle or pass another link. Neither their text nor the content of their
// present target shows that they led elsewhere in an earlier tree.
func (x *Index) IndirectLinks(src *resource.Source) (links []string) {
	if !x.hasLinks {
		return nil
	}
	selected, _ := x.Select(src) // an invalid selection has no links
	for _, in := range selected {
		if !in.File.Symlink() {
			continue
		}
		if _, exists := x.Real(in.File.Path); !exists || len(x.appendPassed(nil, in.File.Path)) > 1 {
			links = append(links, in.File.Path)
		}
	}
	return links
}

// CheckSource checks that sourcePath exists and that no link at or below it leads out of the tree. The error is an *InputError.
func (x *Index) CheckSource(sourcePath string) error {
	if err := CheckPath(sourcePath); err != nil {
		return err
	}
	at, err := x.lookup(sourcePath)
	if err != nil {
		return inputError(sourcePath, err)
	}
	if at == nil {
		return inputError(sourcePath, ErrMissing)
	}
	if err := x.checkLinks(at); err != nil {
		return inputError(sourcePath, err)
	}
	return nil
}

func (x *Index) checkLinks(e *entry) error {
	if _, err := x.follow(e); err != nil {
		return err
	}
	for _, child := range e.children {
		if err := x.checkLinks(child.entry); err != nil {
			return err
		}
	}
	return nil
}

func (e *entry) below(dir *entry) bool {
	return e == dir || dir.parent == nil || strings.HasPrefix(e.file.Path, dir.file.Path+"/")
}

// Real resolves the links in a path. It returns false for a missing path.
func (x *Index) Real(name string) (string, bool) {
	e, err := x.lookup(name)
	if err != nil || e == nil {
		return "", false
	}
	if e.parent == nil {
		return ".", true
	}
	return e.file.Path, true
}
