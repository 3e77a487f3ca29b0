package desired

import (
	"errors"
	"io/fs"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

func TestEditedTreeHidesRemovedFiles(t *testing.T) {
	t.Parallel()
	tree := &editedTree{Tree: plane{"kept": "old", "changed": "old", "removed": "old"}, files: map[string]File{}}
	tree.edit([]gitstate.Edit{{Path: "changed", Content: []byte("new")}, {Path: "removed", Delete: true}})
	for path, want := range map[string]string{"kept": "old", "changed": "new"} {
		if got, err := tree.ReadFile(path); err != nil || string(got) != want {
			t.Errorf("%s: want %q, got %q, %v", path, want, got, err)
		}
	}
	if got, err := tree.ReadFile("removed"); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("want a missing file, got %q, %v", got, err)
	}
}
