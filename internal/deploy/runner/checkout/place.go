package checkout

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/locallock"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/unsavedstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A place is the private directory into which a worker's copy of the repository is moved for one driver call.
//
// Some tools store the paths of their files, so each Unit has its own place, with the same path in every run. It lies beside the
// run's temporary directory and exists only during the call. Tools inherit its lock, so the place stays locked while a tool
// outlives a killed run.
//
// A call that already has a checkout gets a place with a random name, so no call waits for one lock while it holds another.
type place struct {
	dir string
	// lock is the locked file, whose content is the path of the run's temporary directory. It is nil for a place with a random name.
	lock *os.File
	// temp is the run's temporary directory, to which a place moves if it cannot be emptied. It is "" for a place that must stay.
	temp string
}

const (
	placePrefix = "gitopsctr-unit-"
	lockName    = ".lock"
	// maxLockWait ends the wait for a process that never exits, such as a daemon of a killed run.
	maxLockWait = 10 * time.Minute
)

var placeName = regexp.MustCompile(`^` + placePrefix + `[0-9a-f]{16}$`)

// errUnusable marks the reason why a Unit cannot have its own place.
var errUnusable = errors.New("its checkout cannot have its usual path")

// errMovedAside reports that a place had files that cannot be removed, and that its path is free now.
var errMovedAside = errors.New("the directory was moved aside")

// place returns the place of a Unit, or one with a random name if unit is "" or the Unit's own is unusable.
func (p *Pool) place(ctx context.Context, environment, unit string) (*place, error) {
	if unit != "" {
		own, err := p.ownPlace(ctx, environment, unit)
		if errors.Is(err, errMovedAside) {
			return p.place(ctx, environment, unit)
		}
		if !errors.Is(err, errUnusable) {
			return own, err
		}
		p.emit(report.Problem{Severity: report.Warning, Unit: unit, Message: err.Error(),
			Fix: "a tool that stores the path will report a change; remove that directory once it is unused, or set TMPDIR"})
	}
	dir, err := os.MkdirTemp(p.temp, "unit-")
	return &place{dir: dir}, err
}

// ownPlace locks and empties the place whose path is derived from the Unit's name.
func (p *Pool) ownPlace(ctx context.Context, environment, unit string) (*place, error) {
	key := fmt.Sprintf("%d\x00%s\x00%s\x00%s", os.Getuid(), p.address, environment, unit)
	dir := filepath.Join(filepath.Dir(p.temp), placePrefix+document.SHA256Hex([]byte(key))[:16])
	ctx, cancel := context.WithTimeoutCause(ctx, p.lockWait, fmt.Errorf("%w: %s is still locked after %s", errUnusable, dir, p.lockWait))
	defer cancel()
	own, err := lockPlace(ctx, dir, func() {
		p.emit(report.Notef("LOCKED", "%s: waiting for another run, or for a tool that outlived a killed run, to leave %s", unit, dir))
	})
	if err != nil {
		return nil, err
	}
	own.temp = p.temp
	rescued, err := own.reclaim()
	if err != nil {
		return nil, err
	}
	if len(rescued) > 0 {
		// A killed run left an unsaved state here. The Unit needs state recovery, so this call must not run.
		return nil, errors.Join(fmt.Errorf("%s; %s", rescued[0].Message, rescued[0].Fix), own.leave())
	}
	if err := os.WriteFile(own.lock.Name(), []byte(p.temp), 0o600); err != nil {
		return nil, errors.Join(err, own.leave())
	}
	return own, nil
}

// lockPlace creates and locks a directory. It retries if the previous user of the directory removes it between those steps.
func lockPlace(ctx context.Context, dir string, onWait func()) (*place, error) {
	for {
		if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
			return nil, fmt.Errorf("%w: %w", errUnusable, err)
		}
		own, err := lockPrivate(ctx, dir, onWait)
		if !errors.Is(err, fs.ErrNotExist) {
			return own, err
		}
	}
}

// lockPrivate locks an existing directory, if it belongs to this user alone both before and after the wait.
func lockPrivate(ctx context.Context, dir string, onWait func()) (*place, error) {
	if err := checkPrivate(dir); err != nil {
		return nil, err
	}
	lock, _, err := locallock.Acquire(ctx, dir, lockName, onWait)
	switch {
	case err != nil && (ctx.Err() != nil || errors.Is(err, fs.ErrNotExist)):
		return nil, err
	case lock == nil:
		return nil, errors.Join(fmt.Errorf("%w: %s cannot be locked", errUnusable, dir), err)
	}
	if err := checkPrivate(dir); err != nil {
		locallock.Release(lock)
		return nil, err
	}
	return &place{dir: dir, lock: lock}, nil
}

func checkPrivate(dir string) error {
	info, err := os.Lstat(dir)
	if err != nil {
		return err
	}
	if !platform.Private(info) {
		return fmt.Errorf("%w: %s is not a directory of this user alone", errUnusable, dir)
	}
	return nil
}

// reclaim rescues the unsaved state that a killed run left in a locked place, and empties it. After an error it is unlocked.
func (p *place) reclaim() (rescued []report.Problem, err error) {
	defer func() {
		if err != nil {
			_ = p.lock.Close()
		}
	}()
	// Where tools do not inherit the lock, only time shows that they have ended.
	if !platform.Inherits && p.recentlyUsed() {
		return nil, fmt.Errorf("%w: a tool of a killed run may still use %s", errUnusable, p.dir)
	}
	if rescued, err = unsavedstate.Sweep(p.dir, time.Now()); err != nil {
		return rescued, fmt.Errorf("%w; inspect it, store it with terraform state push, and remove %s", err, p.dir)
	}
	switch err := p.empty(); {
	case err == nil || len(rescued) > 0:
		return rescued, nil
	case p.moveAside():
		return nil, errMovedAside
	default:
		return nil, fmt.Errorf("%w: %w", errUnusable, err)
	}
}

// recentlyUsed reports whether a run wrote to the place's lock file within the last day.
func (p *place) recentlyUsed() bool {
	info, err := p.lock.Stat()
	if err != nil {
		return false
	}
	return info.Size() > 0 && time.Since(info.ModTime()) < 24*time.Hour
}

// empty removes everything but the lock.
func (p *place) empty() error {
	entries, err := os.ReadDir(p.dir)
	for _, entry := range entries {
		if entry.Name() != lockName {
			err = errors.Join(err, platform.RemoveTree(filepath.Join(p.dir, entry.Name())))
		}
	}
	return err
}

// moveAside frees the path of a place that cannot be emptied, as after a container has written to it as root. The files of another
// user cannot be moved either, so the whole place moves. The removal of the run's temporary directory then warns about it.
func (p *place) moveAside() (moved bool) {
	if p.temp == "" {
		return false
	}
	aside, err := os.MkdirTemp(p.temp, "leftover-")
	if err != nil {
		return false
	}
	return os.Rename(p.dir, filepath.Join(aside, filepath.Base(p.dir))) == nil
}

// leave removes and unlocks the place.
func (p *place) leave() error {
	err := p.empty()
	if err != nil && p.moveAside() {
		err = nil
	}
	locallock.Release(p.lock)
	_ = os.Remove(p.dir) // it stays if the next user has locked it already
	return err
}

// Sweep removes the checkouts that killed runs left in parent, the directory of all runs' temporary directories. It returns warnings
// about rescued states, and the names of the temporary directories whose runs or tools still use a checkout.
func Sweep(parent string) (warnings []report.Problem, inUse map[string]bool) {
	inUse = map[string]bool{}
	// With a cancelled context, lockPrivate calls its callback and fails if a place is locked, instead of waiting.
	noWait, cancel := context.WithCancel(context.Background())
	cancel()
	entries, _ := os.ReadDir(parent) // the run fails later if it cannot use the directory
	for _, entry := range entries {
		if !placeName.MatchString(entry.Name()) {
			continue
		}
		dir := filepath.Join(parent, entry.Name())
		left, err := lockPrivate(noWait, dir, func() {
			temp, _ := os.ReadFile(filepath.Join(dir, lockName)) // the place may be gone by now
			inUse[filepath.Base(string(temp))] = true
		})
		if err != nil {
			continue
		}
		rescued, err := left.reclaim()
		warnings = append(warnings, rescued...)
		if err == nil {
			_ = left.leave() // the next run tries again
		} else if !errors.Is(err, errUnusable) {
			warnings = append(warnings, report.Problem{Severity: report.Warning, Message: err.Error()})
		}
	}
	return warnings, inUse
}
