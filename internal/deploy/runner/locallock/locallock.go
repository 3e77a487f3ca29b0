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
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// pollInterval is how often a lock that another process of this machine has is tried again.
const pollInterval = 200 * time.Millisecond

// Name is the name of the lock file that keeps runs of one clone from running a Unit at the same time. The
// reference uses the same (chapter D, 3.1 step 3).
func Name(root, environment, unit string) string {
	return "gitopsctr-effect-" + document.SHA256Hex([]byte(root+"\x00"+environment+"\x00"+unit)) + ".lock"
}

// Release removes the lock file and gives up the lock. Who waits for it finds that out and takes the next file.
func Release(f *os.File) {
	if f != nil {
		if current(f) {
			_ = os.Remove(f.Name()) // of another user it stays, and on Windows
		}
		platform.Unlock(f)
		_ = f.Close()
	}
}

// current tells whether a locked file still is the one that others lock: one that had the lock before may have removed it.
func current(f *os.File) bool {
	there, err := os.Lstat(f.Name())
	own, ownErr := f.Stat()
	return err == nil && ownErr == nil && os.SameFile(there, own)
}

// Acquire waits for the Unit's lock on this machine, and tells whether it had to wait. It is for Projects without leases, whose runs on
// one machine would otherwise not know of each other. It is nil where there is none to lock: a lock file that cannot be used, because
// another user made it, locks nothing.
//
// The tools of the Unit get the file as well, and with it the lock: one that lives on after its run was killed keeps the next
// run waiting. Release takes it from all of them, for a run that knows the end.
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
		if err == nil && current(f) {
			return f, waited, nil
		}
		_ = f.Close()
		if err == nil {
			continue
		}
		if !errors.Is(err, platform.ErrLocked) {
			return nil, false, fmt.Errorf("lock the Unit on this machine: %w", err)
		}
		if !waited {
			waited = true
			onWait()
		}
		select {
		case <-ctx.Done():
			return nil, false, context.Cause(ctx)
		case <-time.After(pollInterval):
		}
	}
}
