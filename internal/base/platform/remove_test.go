package platform_test

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

func TestRemoveTreeRemovesClosedDirectoriesAndFollowsNoLink(t *testing.T) {
	tree, outside := filepath.Join(t.TempDir(), "tree"), t.TempDir()
	inner := filepath.Join(tree, "inner")
	if err := errors.Join(os.MkdirAll(inner, 0o700), os.Symlink(outside, filepath.Join(inner, "link")),
		os.Chmod(outside, 0o500), os.Chmod(inner, 0), os.Chmod(tree, 0o500)); err != nil {
		t.Fatal(err)
	}
	if err := platform.RemoveTree(tree); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Lstat(tree); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the tree remains: %v", err)
	}
	if info, err := os.Stat(outside); err != nil || info.Mode().Perm() != 0o500 {
		t.Errorf("the link's target has changed: %v, %v", info, err)
	}
}
