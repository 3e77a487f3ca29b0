package app

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/checkout"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/unsavedstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A killed run leaves its temporary directory behind, with sources, plans and variables. The next run removes (sweeps) it if it is safe.
// Each run keeps a lock on an owner file in its directory, so a file that can be locked shows that the run is dead. The directory
// must also belong to the same user, and no tool of the dead run may still use it. Tools in another PID namespace, such as another
// container, cannot be seen, so their directory is removed only after a day or a reboot.

const (
	tempPrefix = "gitopsctr-"
	ownerFile  = ".owner"
	// foreignAge is the minimum age for removing a directory of another PID namespace.
	foreignAge = 24 * time.Hour
)

var tempName = regexp.MustCompile(`^` + tempPrefix + `[0-9]+$`)

// makeTemp makes a run's temporary directory below parent.
func makeTemp(parent string) (dir string, remove func() error, err error) {
	if dir, err = os.MkdirTemp(parent, tempPrefix); err != nil {
		return "", nil, fmt.Errorf("make a temporary directory: %w", err)
	}
	lock, err := lockOwnerFile(dir)
	if err != nil {
		return "", nil, errors.Join(fmt.Errorf("make a temporary directory: %w", err), os.RemoveAll(dir))
	}
	return dir, func() error {
		if !platform.MovesOpenFiles {
			return errors.Join(lock.Close(), platform.RemoveTree(dir))
		}
		return errors.Join(platform.RemoveTree(dir), lock.Close()) // keep the lock during the removal
	}, nil
}

// leftoverWarning describes the failure to remove a run's temporary directory. It is only a warning, because the run's work is done.
func leftoverWarning(dir, cause string) report.Problem {
	return report.Problem{Severity: report.Warning, Message: fmt.Sprintf("the temporary directory %s could not be removed: %s", dir, cause),
		Fix: `remove it as root; if a container wrote the files, start it with --user "$(id -u)"`}
}

// lockOwnerFile creates and locks the owner file of a temporary directory. Where the platform allows it, the file gets its final name only
// after it is locked, so that no other run sees it unlocked.
func lockOwnerFile(dir string) (*os.File, error) {
	path := filepath.Join(dir, ownerFile)
	first := path + ".new"
	if !platform.MovesOpenFiles {
		first = path
	}
	f, err := os.OpenFile(first, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	if _, err := f.WriteString(processScope()); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	// On a file system without locks the file keeps its first name, so the directory is never swept.
	locked := platform.TryLock(f) == nil
	if locked && first != path {
		if err := os.Rename(first, path); err != nil {
			return nil, errors.Join(err, f.Close())
		}
	}
	return f, nil
}

// sweepTemp removes the temporary directories of dead runs below parent where it can. It returns warnings about Terraform state
// that it rescued from them.
func sweepTemp(parent string) []report.Problem {
	entries, err := os.ReadDir(parent)
	if err != nil {
		return nil
	}
	warnings, withCheckout := checkout.Sweep(parent)
	for _, e := range entries {
		if tempName.MatchString(e.Name()) && e.IsDir() && !withCheckout[e.Name()] {
			warnings = append(warnings, sweepOne(filepath.Join(parent, e.Name()))...)
		}
	}
	return warnings
}

// sweepOne removes one temporary directory if its run is dead, after rescuing any unsaved state in it.
func sweepOne(dir string) []report.Problem {
	info, err := os.Lstat(dir)
	if err != nil || !platform.Private(info) {
		return nil
	}
	lock, err := os.OpenFile(filepath.Join(dir, ownerFile), os.O_RDWR|platform.NoFollow, 0)
	if err != nil { // not ours, or from a version without owner files
		return nil
	}
	defer func() { _ = lock.Close() }()
	if platform.TryLock(lock) != nil { // its run is still alive
		return nil
	}
	scope := make([]byte, 256)
	n, err := lock.Read(scope)
	if err != nil || !abandoned(dir, string(scope[:n]), info.ModTime()) {
		return nil
	}
	warnings, err := unsavedstate.Sweep(dir, time.Now())
	if err != nil {
		return append(warnings, report.Problem{Severity: report.Warning, Message: err.Error(),
			Fix: "inspect it, store it with terraform state push, and remove " + dir})
	}
	_ = platform.RemoveTree(dir) // sweeping is best effort
	return warnings
}

// abandoned reports whether the tools of a dead run are gone too. scope is the processScope that the run wrote into its owner file, and
// changed is the time of the directory's last change.
func abandoned(dir, scope string, changed time.Time) bool {
	boot, processes, _ := strings.Cut(scope, " ")
	ourBoot, ourProcesses, _ := strings.Cut(processScope(), " ")
	switch {
	case boot != "" && ourBoot != "" && boot != ourBoot:
		return true // rebooted
	case boot == "" || processes == "" || processes != ourProcesses:
		return time.Since(changed) > foreignAge // its processes cannot be seen from here
	}
	return !inUse(filepath.Base(dir))
}

// processScope returns the boot ID and the PID namespace. An unknown part is empty.
func processScope() string {
	boot, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
	if err != nil {
		return " "
	}
	namespace, err := os.Readlink("/proc/self/ns/pid")
	if err != nil {
		namespace = ""
	}
	return strings.TrimSpace(string(boot)) + " " + namespace
}

// inUse reports whether any process has its working directory or executable below a directory with this name. Processes that
// cannot be inspected are ignored: they belong to another user or are gitopsctr itself, so they are not tools of a run.
func inUse(name string) bool {
	processes, err := filepath.Glob("/proc/[0-9]*")
	if err != nil || len(processes) == 0 {
		return true
	}
	for _, p := range processes {
		for _, link := range []string{"cwd", "exe"} {
			at, err := os.Readlink(filepath.Join(p, link))
			if err == nil && strings.Contains(at+"/", "/"+name+"/") {
				return true
			}
		}
	}
	return false
}
