package observed

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// memoryTree is a tree of texts.
type memoryTree map[string]string

func (m memoryTree) Files(prefix string) []gitstate.File {
	var out []gitstate.File
	for path := range m {
		if prefix == "" || path == prefix || strings.HasPrefix(path, prefix+"/") {
			out = append(out, gitstate.File{Path: path})
		}
	}
	return out
}

func (m memoryTree) ReadFile(path string) ([]byte, error) {
	if text, ok := m[path]; ok {
		return []byte(text), nil
	}
	return nil, os.ErrNotExist
}

// treeOf reads a folder of vectors.
func treeOf(t *testing.T, folder string) memoryTree {
	t.Helper()
	tree := memoryTree{}
	root := filepath.Join("../../../testdata/vectors", folder)
	err := filepath.WalkDir(root, func(path string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		data, err := os.ReadFile(path)
		rel, _ := filepath.Rel(root, path)
		tree[filepath.ToSlash(rel)] = string(data)
		return err
	})
	if err != nil || len(tree) == 0 {
		t.Fatalf("%s: %d files, %v", folder, len(tree), err)
	}
	return tree
}

// TestSchemasAcceptWhatIsPublished: the planes that the reference wrote pass.
func TestSchemasAcceptWhatIsPublished(t *testing.T) {
	t.Parallel()
	for desired, observed := range map[string]string{
		"g-drivers/run1/desired":            "g-drivers/run1/observed",
		"e-stacks/3-converge2/desired":      "e-stacks/3-converge2/observed",
		"e-stacks/13-removed/desired":       "",
		"e-stacks/del/c-sdel/desired":       "",
		"e-stacks/git/desired":              "",
		"b-apply-references/desired/second": "",
	} {
		t.Run(desired, func(t *testing.T) {
			t.Parallel()
			o := Plane{Ref: "observed", Tree: memoryTree{}}
			if observed != "" {
				o.Tree = treeOf(t, observed)
			}
			if err := CheckSchemas(Plane{Ref: "desired", Tree: treeOf(t, desired)}, o); err != nil {
				t.Error(err)
			}
		})
	}
}

// All schema violations are reported, with ref, file, line and pointer.
func TestSchemasNameTheFault(t *testing.T) {
	t.Parallel()
	desired := treeOf(t, "g-drivers/run1/desired")
	observed := treeOf(t, "g-drivers/run1/observed")
	damage := func(tree memoryTree, path, old, text string) {
		if !strings.Contains(tree[path], old) {
			t.Fatalf("%s has no %q:\n%s", path, old, tree[path])
		}
		tree[path] = strings.Replace(tree[path], old, text, 1)
	}
	damage(desired, "units/images.yaml", "platform: linux/amd64", "platform: 7")
	damage(observed, "units/images.yaml", "unitBlob: ", "unitBlub: ")
	damage(observed, "artifacts/images/containers.yaml", "images:", "pictures:")
	err := CheckSchemas(Plane{Ref: "d", Tree: desired}, Plane{Ref: "o", Tree: observed})
	if err == nil {
		t.Fatal("no fault was found")
	}
	want := `d: units/images.yaml:17:5: /spec/build/platform: must be a string, not a number
o: units/images.yaml:12:3: /spec/desired: missing field "unitBlob"
units/images.yaml:13:5: /spec/desired/unitBlub: unknown field "unitBlub"
o: artifacts/images/containers.yaml:2:1: missing field "images"
artifacts/images/containers.yaml:15:1: /pictures: unknown field "pictures"`
	if diff := cmp.Diff(want, err.Error()); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
