//go:build !linux && !darwin

package platform

import (
	"io/fs"
	"time"
)

// ChangeTime returns the zero time: the status change time is not available on this platform.
func ChangeTime(fs.FileInfo) time.Time { return time.Time{} }

// AccessTime returns the zero time: this platform does not record reads promptly.
func AccessTime(fs.FileInfo) time.Time { return time.Time{} }
