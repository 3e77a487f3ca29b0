package source

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// missing is the ID of a missing path.
const missing = "missing"

// ID identifies the content at a path, including link targets, so that it can be compared across trees. It is "" if the tree has no
// blob IDs, and "missing" for a missing path.
func (x *Index) ID(name string) string {
	e, err := x.lookup(name)
	if err != nil || e == nil {
		return missing
	}
	return x.contentID(e, true)
}

// FullID is like ID, but also covers the mode of a file at the path, and the content and modes behind any number of links. ID cannot,
// because the tags of published images are made from it.
func (x *Index) FullID(name string) string {
	var id strings.Builder
	for _, reached := range append(x.LinkTargets(name), name) {
		id.WriteString(x.ID(reached))
		if e, err := x.lookup(reached); err == nil && e != nil && e.file.Mode == ModeExecutable {
			id.WriteString(" executable")
		}
		id.WriteString("\n")
	}
	return id.String()
}

// contentID returns an identifier of an entry's content, or "" if the tree has no blob IDs. With follow, the ID of a link covers
// its target too. Links inside that target are not followed, which prevents loops.
func (x *Index) contentID(e *entry, follow bool) string {
	key := contentKey{e, follow}
	x.mu.Lock()
	id, known := x.ids[key]
	x.mu.Unlock()
	if known {
		return id
	}
	switch {
	case e.dir():
		id = x.directoryID(e, follow)
	case e.file.Symlink() && follow:
		id = x.linkID(e)
	case e.file.Mode == ModeSubmodule:
		id = "submodule " + e.file.Blob
	default:
		id = e.file.Blob
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.ids[key] = id
	return id
}

// A contentKey is an entry, and whether its links are followed.
type contentKey struct {
	entry  *entry
	follow bool
}

func (x *Index) directoryID(e *entry, follow bool) string {
	var list []byte
	for _, child := range e.children {
		below := x.contentID(child.entry, follow)
		if below == "" {
			return ""
		}
		list = fmt.Appendf(list, "%o %s\x00%s\x00", child.file.Mode, child.name, below)
	}
	return "tree " + document.SHA256Hex(list)
}

func (x *Index) linkID(e *entry) string {
	target, err := x.follow(e)
	if err != nil || target == nil {
		return "link " + e.file.Blob
	}
	below := x.contentID(target, false)
	if below == "" {
		return ""
	}
	return "link " + e.file.Blob + " to " + below
}
