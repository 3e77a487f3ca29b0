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
// Changing the owner is best effort: some file systems refuse it, and a file of root's is better than a failed write.

// inheriting stops a write from inheriting root from a directory that a concurrent write has only just created.
var inheriting sync.Mutex

// InheritOwner calls write, which creates an absolute path. If the process is root, the new file and its new parents get the
// owner of the nearest directory that already existed.
func InheritOwner(path string, write func() error) error {
	if os.Geteuid() != 0 {
		return write()
	}
	inheriting.Lock()
	defer inheriting.Unlock()
	if info, err := os.Lstat(path); err == nil && platform.Owned(info, 0) {
		return write()
	}
	dir, created := filepath.Dir(path), filepath.Base(path)
	for dir != filepath.Dir(dir) {
		if _, err := os.Stat(dir); err == nil {
			break
		}
		dir, created = filepath.Dir(dir), filepath.Join(filepath.Base(dir), created)
	}
	defer withOwnerOf(dir, func(root *os.Root, uid, gid int) {
		for name := created; name != "."; name = filepath.Dir(name) {
			if info, err := root.Lstat(name); err == nil && platform.Owned(info, 0) {
				_ = root.Lchown(name, uid, gid)
			}
		}
	})
	return write()
}

// RestoreOwner gives the files below dir that root has written since a time to the owner of dir. It is for the files of
// other programs, such as caches. Links are not followed.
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
	if info, err := root.Stat("."); err == nil && os.Geteuid() == 0 && !platform.Owned(info, 0) {
		uid, gid := platform.Owner(info)
		change(root, uid, gid)
	}
}
