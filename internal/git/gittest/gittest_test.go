package gittest_test

import (
	"path/filepath"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// Everybody's commits are these.
func TestCommitsAreTheSameEverywhere(t *testing.T) {
	t.Parallel()
	remote, clone := gittest.Bare(t), filepath.Join(t.TempDir(), "clone")
	gittest.Write(t, filepath.Join(clone, "dir", "file"), "text\n")
	gittest.Clone(t, clone, remote)
	gittest.Commit(t, clone, "first")
	gittest.Run(t, clone, "push", "--quiet", "origin", "main")
	if got, want := gittest.Run(t, remote, "rev-parse", "main"), "c6ce1119aa2a5d45d6710dd6594dcb85036d72e4"; got != want {
		t.Errorf("commit is %s, want %s", got, want)
	}
	if got := gittest.Input(t, clone, "x", "hash-object", "--stdin"); got != "c1b0730e0133447badcfd47fd144e254807b06e1" {
		t.Errorf("object is %q", got)
	}
	if got := gittest.Raw(t, remote, "show", "main:dir/file"); got != "text\n" {
		t.Errorf("file is %q", got)
	}
}
