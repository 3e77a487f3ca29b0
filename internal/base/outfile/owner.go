package outfile

import (
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// A container action runs as root in directories of the runner's user, who must be able to read and delete the results.
// Changing the owner is best effort: some file systems refuse it, and a file owned by root is better than a failed write.

// inheriting serializes the writes of InheritOwner. Otherwise one write could inherit the owner root from a directory that a
// concurrent write has created but not yet given away.
var inheriting sync.Mutex

// InheritOwner calls write, which must create the file or directory at the absolute path. If the process is root, that file and
// its new parents get the owner of the nearest directory that already existed.
func InheritOwner(path string, write func() error) error {
	if os.Geteuid() != 0 {
		return write()
	}
	inheriting.Lock()
	defer inheriting.Unlock()
	if info, err := os.Lstat(path); err == nil && platform.Owned(info, 0) {
		return write()
	}
	dir, created := splitAtExistingParent(path)
	defer withOwnerOf(dir, func(root *os.Root, uid, gid int) {
		for name := created; name != "."; name = filepath.Dir(name) {
			if info, err := root.Lstat(name); err == nil && platform.Owned(info, 0) {
				_ = root.Lchown(name, uid, gid)
			}
		}
	})
	return write()
}

// splitAtExistingParent returns the nearest parent of path that exists, and the rest of the path relative to it.
func splitAtExistingParent(path string) (dir, rest string) {
	dir = filepath.Dir(path)
	rest = filepath.Base(path)
	for dir != filepath.Dir(dir) {
		if _, err := os.Stat(dir); err == nil {
			break
		}
		rest = filepath.Join(filepath.Base(dir), rest)
		dir = filepath.Dir(dir)
	}
	return dir, rest
}

// RestoreOwner finds the files below dir that belong to root and changed after since, and gives them to the owner of dir. It is
// for files that other programs write, such as caches. Links are not followed.
func RestoreOwner(dir string, since time.Time) {
	since = since.Add(-time.Second) // file times are coarser than the clock
	withOwnerOf(dir, func(root *os.Root, uid, gid int) {
		_ = fs.WalkDir(root.FS(), ".", func(name string, _ fs.DirEntry, _ error) error {
			if info, err := root.Lstat(name); err == nil && platform.Owned(info, 0) && platform.ChangeTime(info).After(since) {
				_ = root.Lchown(name, uid, gid)
			}
			return nil
		})
	})
}

// withOwnerOf calls change if the process is root and dir belongs to another user.
func withOwnerOf(dir string, change func(root *os.Root, uid, gid int)) {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return
	}
	defer func() { _ = root.Close() }()
	info, err := root.Stat(".")
	if err != nil {
		return
	}
	if os.Geteuid() == 0 && !platform.Owned(info, 0) {
		uid, gid := platform.Owner(info)
		change(root, uid, gid)
	}
}
