package observed

import (
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// The tree that the reference leaves when a Unit is taken out of a Stack, and that it cannot read again itself, is read, whole, and its
// Unit has an address.
func TestRemovedUnitHasAnAddress(t *testing.T) {
	t.Parallel()
	desired := Plane{Ref: "gitopsctr/desired/lab", Tree: directory("../../../testdata/vectors/e-stacks/13-removed/desired")}
	scan := NewScan(desired, Plane{Ref: "gitopsctr/observed/lab", Tree: gitstate.EmptySnapshot()})
	for _, f := range scan.Errors() {
		t.Error(f.Err)
	}
	u := scan.Unit("alpha/third")
	if u == nil || u.Metadata.Deletion == nil {
		t.Fatalf("alpha/third is not there, or not being deleted: %v", u)
	}
	if err := scan.CheckAddress(u); err != nil {
		t.Error(err)
	}
	if err := scan.CheckGraph(); err != nil {
		t.Error(err)
	}
}

// directory is a tree in a directory.
type directory string

func (d directory) ReadFile(path string) ([]byte, error) {
	return fs.ReadFile(os.DirFS(string(d)), path)
}

func (d directory) Files(prefix string) []gitstate.File {
	var out []gitstate.File
	_ = filepath.WalkDir(string(d), func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		path := strings.TrimPrefix(filepath.ToSlash(file), string(d)+"/")
		if data, err := os.ReadFile(file); err == nil && (prefix == "" || path == strings.TrimSuffix(prefix, "/") || strings.HasPrefix(path, strings.TrimSuffix(prefix, "/")+"/")) {
			out = append(out, gitstate.File{Path: path, Blob: document.BlobID(data)})
		}
		return nil
	})
	return out
}
