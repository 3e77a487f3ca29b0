package platform

import (
	"io/fs"
	"syscall"
	"time"
)

// ChangeTime returns when a file's content or metadata last changed. Unlike the modification time, programs cannot set it.
func ChangeTime(info fs.FileInfo) time.Time {
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return time.Time{}
	}
	return time.Unix(stat.Ctimespec.Unix())
}

// AccessTime returns when a file was last read, as far as the file system records that.
func AccessTime(info fs.FileInfo) time.Time {
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return time.Time{}
	}
	return time.Unix(stat.Atimespec.Unix())
}
