package runner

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
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// localPoll is how often a lock that another process of this machine has is tried again.
const localPoll = 200 * time.Millisecond

// localLockName is the name of the lock file that keeps runs of one clone from running a Unit at the same time. The
// reference uses the same (chapter D, 3.1 step 3).
func localLockName(root, environment, unit string) string {
	return "gitopsctr-effect-" + document.SHA256Hex([]byte(root+"\x00"+environment+"\x00"+unit)) + ".lock"
}

// unlockFile removes the lock file and gives up the lock. Who waits for it finds that out and takes the next file.
func unlockFile(f *os.File) {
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

// lockFile waits for the Unit's lock on this machine, and tells whether it had to wait. It is for Projects without leases, whose runs on
// one machine would otherwise not know of each other. It is nil where there is none to lock: a lock file that cannot be used, because
// another user made it, locks nothing.
//
// The tools of the Unit get the file as well, and with it the lock: one that lives on after its run was killed keeps the next
// run waiting. unlockFile takes it from all of them, for a run that knows the end.
func (e *Executor) lockFile(ctx context.Context, s *environment.Scope, unit string) (locked *os.File, waited bool, err error) {
	if e.LockDir == "" {
		return nil, false, nil
	}
	for {
		f, err := os.OpenFile(filepath.Join(e.LockDir, localLockName(e.Root, s.Environment, unit)),
			os.O_RDWR|os.O_CREATE|platform.NoFollow, 0o600)
		if errors.Is(err, fs.ErrPermission) || platform.IsLink(err) {
			return nil, false, nil
		}
		if err != nil {
			return nil, false, fmt.Errorf("lock Unit %s on this machine: %w", unit, err)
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
			return nil, false, fmt.Errorf("lock Unit %s on this machine: %w", unit, err)
		}
		if !waited {
			waited = true
			e.Emit(report.WaitingForLock{Unit: unit})
		}
		select {
		case <-ctx.Done():
			return nil, false, context.Cause(ctx)
		case <-time.After(localPoll):
		}
	}
}
