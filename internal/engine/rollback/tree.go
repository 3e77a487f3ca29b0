package rollback

import (
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A tree holds the files of the rollback by path.
type tree map[string]desired.File

func (t tree) copyFrom(s *gitstate.Snapshot, prefix string) {
	for _, f := range s.Files(prefix) {
		t[f.Path] = desired.File{Blob: f.Blob}
	}
}

func (t tree) write(path string, data []byte) {
	t[path] = desired.File{Blob: document.BlobID(data), Content: data}
}

func (t tree) removeBelow(prefix string) {
	maps.DeleteFunc(t, func(path string, _ desired.File) bool { return path == prefix || strings.HasPrefix(path, prefix+"/") })
}

// replace replaces the files at or below prefix with those of s.
func (t tree) replace(s *gitstate.Snapshot, prefix string) {
	t.removeBelow(prefix)
	t.copyFrom(s, prefix)
}

// replaceUnit replaces a Unit's document and payload with those of s, if any. Its reference record stays unless s has one.
func (t tree) replaceUnit(s *gitstate.Snapshot, name string) {
	for _, path := range resource.Representations(resource.UnitsPath + "/" + name) {
		t.replace(s, path)
	}
	t.replace(s, resource.MaterializedPath+"/"+name)
	t.copyFrom(s, references.Path(name))
}

// keepForeign copies the user's own files from s, so that a rollback does not change them.
func (t tree) keepForeign(s *gitstate.Snapshot) {
	maps.DeleteFunc(t, func(path string, _ desired.File) bool { return resource.IsForeign(path) })
	for _, f := range s.Files("") {
		if resource.IsForeign(f.Path) {
			t[f.Path] = desired.File{Blob: f.Blob}
		}
	}
}

// edits returns the differences between the head and the tree, sorted by path.
func (t tree) edits(head *gitstate.Snapshot) []gitstate.Edit {
	var edits []gitstate.Edit
	old := map[string]string{}
	for _, f := range head.Files("") {
		old[f.Path] = f.Blob
		if _, kept := t[f.Path]; !kept {
			edits = append(edits, gitstate.Edit{Path: f.Path, Delete: true})
		}
	}
	for _, path := range slices.Sorted(maps.Keys(t)) {
		switch f := t[path]; {
		case old[path] == f.Blob:
		case f.Content != nil:
			edits = append(edits, gitstate.Edit{Path: path, Content: f.Content})
		default:
			edits = append(edits, gitstate.Edit{Path: path, Blob: f.Blob})
		}
	}
	slices.SortFunc(edits, func(a, b gitstate.Edit) int { return strings.Compare(a.Path, b.Path) })
	return edits
}
