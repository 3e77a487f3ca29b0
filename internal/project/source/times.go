package source

import (
	"hash/crc32"
	"os"
	"path/filepath"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// FileTime is the Unix modification time of everything in a checkout without Request.Date (1980-01-02, UTC). A fixed time makes
// builds reproducible. It is not the epoch because zip archives cannot represent dates before 1980, in any time zone.
const FileTime int64 = 315619200

// unreadTime is the access time of a file that no tool has read. It is before FileTime, because file systems with relatime
// update an access time only if it is older than the modification time.
const unreadTime = FileTime - 2

// modTime returns the modification time for a file: a fixed second, plus a fraction that depends on the content.
//
// The fraction is for BuildKit, which treats files with the same name, size and time as equal. Without it, BuildKit could build
// from an earlier version of a file, or from the Dockerfile of another service. It does not reach image layers and most archives,
// which keep only whole seconds. It is below one half, so a tool that rounds gets the same second as one that truncates.
func (c *workDir) modTime(f File) time.Time {
	if c.fresh.Covers(f.Path) {
		return c.now
	}
	if c.date.IsZero() && c.wholeSeconds {
		return time.Unix(FileTime, 0)
	}
	const step = 100 // nanoseconds, the resolution of NTFS
	const stepsInHalfSecond = int64(time.Second) / 2 / step
	steps := int64(crc32.ChecksumIEEE([]byte(f.Blob))) % stepsInHalfSecond
	return time.Unix(max(c.date.Unix(), FileTime), steps*step)
}

// setTimes dates an entry of an open directory, and marks it as unread. It does not follow links.
func (c *workDir) setTimes(dir *os.File, name string, f File) error {
	if err := platform.SetTimes(dir, name, time.Unix(unreadTime, 0), c.modTime(f)); err != nil {
		return &os.PathError{Op: "set the times of", Path: name, Err: err}
	}
	return nil
}

// Unchanged reports whether a file of the tree is still as it was checked out.
func (c *Checkout) Unchanged(name string) bool {
	_, unchanged := c.status(name)
	return unchanged
}

func (c *Checkout) status(name string) (_ os.FileInfo, unchanged bool) {
	last, written := c.files.written[name]
	if !written {
		return nil, false
	}
	info, err := os.Lstat(filepath.Join(c.Dir(), name))
	return info, err == nil && os.SameFile(info, last.info) && info.ModTime().Equal(last.info.ModTime())
}
