// Package locallock keeps two runs on one machine from deploying the same Unit, in Projects without effect leases.
package locallock

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/pause"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// pollInterval is the time between attempts to take a lock that another process holds.
const pollInterval = 200 * time.Millisecond

// Name returns the name of a Unit's lock file. The Python implementation uses the same.
func Name(root, environment, unit string) string {
	return "gitopsctr-effect-" + document.SHA256Hex([]byte(root+"\x00"+environment+"\x00"+unit)) + ".lock"
}

// Release removes and unlocks the file, which may be nil. Waiting runs then create a new one.
func Release(f *os.File) {
	if f == nil {
		return
	}
	if isAtPath(f) {
		_ = os.Remove(f.Name()) // this fails for another user's file and on Windows, which is harmless
	}
	platform.Unlock(f)
	_ = f.Close()
}

// isAtPath reports whether a locked file is still at its path; the previous holder may have removed it.
func isAtPath(f *os.File) bool {
	atPath, err := os.Lstat(f.Name())
	if err != nil {
		return false
	}
	opened, err := f.Stat()
	if err != nil {
		return false
	}
	return os.SameFile(atPath, opened)
}

// Acquire locks a file in dir, and calls onWait once if it must wait. It returns nil if dir is "" or another user owns the file.
//
// The Unit's tools inherit the lock, so a tool that outlives a killed run keeps the next run waiting.
func Acquire(ctx context.Context, dir, name string, onWait func()) (locked *os.File, waited bool, err error) {
	if dir == "" {
		return nil, false, nil
	}
	for {
		f, err := os.OpenFile(filepath.Join(dir, name), os.O_RDWR|os.O_CREATE|platform.NoFollow, 0o600)
		if errors.Is(err, fs.ErrPermission) || platform.IsLink(err) {
			return nil, false, nil
		}
		if err != nil {
			return nil, false, fmt.Errorf("lock the Unit on this machine: %w", err)
		}
		err = platform.TryLock(f)
		if err == nil && isAtPath(f) {
			return f, waited, nil
		}
		_ = f.Close()
		if err == nil {
			continue // the previous holder removed the file, so lock a new one
		}
		if !errors.Is(err, platform.ErrLocked) {
			return nil, false, fmt.Errorf("lock the Unit on this machine: %w", err)
		}
		if !waited {
			waited = true
			onWait()
		}
		if err := pause.For(ctx, pollInterval); err != nil {
			return nil, false, err
		}
	}
}
