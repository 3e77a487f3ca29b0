package observed_test

import (
	"io/fs"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A treeWithMode is a version whose files all have one mode.
type treeWithMode struct {
	version
	mode fs.FileMode
}

func (t treeWithMode) Files(prefix string) []gitstate.File {
	files := t.version.Files(prefix)
	for i := range files {
		files[i].Mode = t.mode
	}
	return files
}

func (t treeWithMode) Differences(before observed.Tree) ([]gitstate.Difference, bool) {
	differences, ok := t.version.Differences(before)
	for i := range differences {
		differences[i].Mode = t.mode
	}
	return differences, ok
}

func TestUnitDocumentMustBeARegularFile(t *testing.T) {
	t.Parallel()
	empty := observed.Plane{Ref: "r", Revision: "empty", Tree: version{tree{}}}
	for name, read := range map[string]func(observed.Plane) (*observed.State, error){
		"at the first read": func(desired observed.Plane) (*observed.State, error) {
			return observed.Load(desired, empty, observed.NewCache())
		},
		"in a later commit": func(desired observed.Plane) (*observed.State, error) {
			before, err := observed.Load(empty, empty, observed.NewCache())
			if err != nil {
				return nil, err
			}
			return observed.Next(before, desired, empty)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			files := version{tree{"units/a.yaml": unit("a", "", "")}}
			const want = "units/a.yaml: is not a regular file"
			_, err := read(observed.Plane{Ref: "r", Revision: "link", Tree: treeWithMode{files, fs.ModeSymlink}})
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("a symbolic link: want the error %q, got %v", want, err)
			}
			state, err := read(observed.Plane{Ref: "r", Revision: "file", Tree: treeWithMode{files, 0o644}})
			if err != nil || state.Unit("a") == nil {
				t.Errorf("a regular file: want the Unit, got the error %v", err)
			}
		})
	}
}
