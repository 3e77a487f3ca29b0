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
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/rescue"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A run's temporary directory holds sources, plans and variables. A run that is killed leaves it, and the next run on the
// machine removes it, when nobody can be using it any more:
//
//   - it is ours: our name, our user's, for nobody else, with our owner file in it;
//   - its run is dead: the lock on the owner file, which the kernel drops with the process, is free;
//   - what its run started is gone too: no process has its working directory or its program below it. Processes are seen within
//     one PID namespace only, so for a run of another one (a container) a day must have passed, or the machine have been started anew.

const (
	tempPrefix = "gitopsctr-"
	ownerFile  = ".owner"
	// strangeAge is how old a directory must be whose processes we would not see.
	strangeAge = 24 * time.Hour
)

var tempName = regexp.MustCompile(`^` + tempPrefix + `[0-9]+$`)

// makeTemp makes a run's temporary directory below parent.
func makeTemp(parent string) (dir string, remove func() error, err error) {
	if dir, err = os.MkdirTemp(parent, tempPrefix); err != nil {
		return "", nil, fmt.Errorf("make a temporary directory: %w", err)
	}
	lock, err := own(dir)
	if err != nil {
		return "", nil, errors.Join(fmt.Errorf("make a temporary directory: %w", err), os.RemoveAll(dir))
	}
	return dir, func() error {
		if !platform.MovesOpenFiles {
			return errors.Join(lock.Close(), os.RemoveAll(dir))
		}
		return errors.Join(os.RemoveAll(dir), lock.Close()) // locked to the end: nobody else removes it meanwhile
	}, nil
}

// own writes the owner file and locks it. The file gets its name when it is locked, so that nobody finds it free.
func own(dir string) (*os.File, error) {
	path := filepath.Join(dir, ownerFile)
	first := path + ".new"
	if !platform.MovesOpenFiles {
		first = path
	}
	f, err := os.OpenFile(first, os.O_RDWR|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return nil, err
	}
	_, err = f.WriteString(worldOf())
	// A file system without locks leaves the directory to people: nobody takes a lock there to remove it either.
	if err == nil && platform.TryLock(f) == nil && first != path {
		err = os.Rename(first, path)
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// sweepTemp removes the directories of dead runs. What it cannot judge or remove stays: this is no reason not to run. It returns what
// people have to know of what was left there.
func sweepTemp(parent string) (told []report.Problem) {
	entries, err := os.ReadDir(parent)
	if err != nil {
		return nil
	}
	for _, e := range entries {
		if tempName.MatchString(e.Name()) && e.IsDir() {
			told = append(told, sweepOne(filepath.Join(parent, e.Name()))...)
		}
	}
	return told
}

func sweepOne(dir string) []report.Problem {
	info, err := os.Lstat(dir)
	if err != nil || !info.IsDir() || info.Mode().Perm() != 0o700 || !platform.Owned(info, os.Getuid()) {
		return nil
	}
	lock, err := os.OpenFile(filepath.Join(dir, ownerFile), os.O_RDWR|platform.NoFollow, 0)
	if err != nil { // not ours, or of a version that made none
		return nil
	}
	defer func() { _ = lock.Close() }()
	if platform.TryLock(lock) != nil {
		return nil
	}
	world := make([]byte, 256)
	n, err := lock.Read(world)
	if err != nil || !abandoned(dir, string(world[:n]), info.ModTime()) {
		return nil
	}
	told, err := rescue.Sweep(dir, time.Now())
	if err != nil {
		return append(told, report.Problem{Severity: report.Warning, Message: err.Error(),
			Fix: "look at it, store it with terraform state push, and remove " + dir})
	}
	_ = os.RemoveAll(dir)
	return told
}

// abandoned tells whether nothing that the dead run of a directory started can be alive. world is that of the run.
func abandoned(dir, world string, changed time.Time) bool {
	boot, processes, _ := strings.Cut(world, " ")
	ourBoot, ourProcesses, _ := strings.Cut(worldOf(), " ")
	switch {
	case boot != "" && ourBoot != "" && boot != ourBoot:
		return true // the machine was started anew
	case boot == "" || processes == "" || processes != ourProcesses:
		return time.Since(changed) > strangeAge
	}
	return !inUse(filepath.Base(dir))
}

// worldOf is what tells whether processes of another run would be seen: the machine's start and the PID namespace. Either
// is "" where it is not known.
func worldOf() string {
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

// inUse tells whether a process works in, or runs a program of, a directory of that name. A process that may not be looked at is
// another user's, who cannot get into a directory of ours, or one that closed itself as we do: no tool of a run.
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
