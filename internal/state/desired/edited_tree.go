package desired

import (
	"io/fs"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An editedTree is a tree with some files added or removed in memory.
type editedTree struct {
	observed.Tree
	files map[string]File // the zero File removes a path
}

func (t *editedTree) edit(edits []gitstate.Edit) {
	for _, e := range edits {
		if e.Delete {
			t.files[e.Path] = File{}
		} else {
			t.files[e.Path] = newFile(e.Content)
		}
	}
}

// Files implements observed.Tree.
func (t *editedTree) Files(prefix string) []gitstate.File {
	files := slices.DeleteFunc(slices.Clone(t.Tree.Files(prefix)), func(f gitstate.File) bool {
		_, edited := t.files[f.Path]
		return edited
	})
	for path, f := range t.files {
		if f.Blob != "" && (prefix == "" || strings.HasPrefix(path+"/", strings.TrimSuffix(prefix, "/")+"/")) {
			files = append(files, gitstate.File{Path: path, Mode: 0o644, Blob: f.Blob})
		}
	}
	slices.SortFunc(files, func(a, b gitstate.File) int { return strings.Compare(a.Path, b.Path) })
	return files
}

// ReadFile implements observed.Tree.
func (t *editedTree) ReadFile(path string) ([]byte, error) {
	switch f, edited := t.files[path]; {
	case !edited:
		return t.Tree.ReadFile(path)
	case f.Blob == "":
		return nil, &fs.PathError{Op: "read", Path: path, Err: fs.ErrNotExist}
	default:
		return f.Content, nil
	}
}
