package platform

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/windows"
)

// NoFollow is nothing on Windows, where only administrators and developers make symbolic links.
const NoFollow = 0

// Inherits is false: a tool gets its standard streams only, so what a killed run's tool still does is not seen by the next run.
const Inherits = false

// ProgramSuffix is what names of programs end with.
const ProgramSuffix = ".exe"

// IsProgram tells whether there is a file that can be run.
func IsProgram(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// MovesOpenFiles is false: an open file keeps its name, and its directory.
const MovesOpenFiles = false

// TryLock locks a whole file. ErrLocked says that it is taken.
func TryLock(f *os.File) error {
	err := windows.LockFileEx(windows.Handle(f.Fd()), windows.LOCKFILE_EXCLUSIVE_LOCK|windows.LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, beyond())
	if errors.Is(err, windows.ERROR_LOCK_VIOLATION) {
		return ErrLocked
	}
	return err
}

// Unlock gives a lock back.
func Unlock(f *os.File) { _ = windows.UnlockFileEx(windows.Handle(f.Fd()), 0, 1, 0, beyond()) }

// beyond is a place behind what the file holds: a locked byte can be read by nobody else.
func beyond() *windows.Overlapped { return &windows.Overlapped{OffsetHigh: 1} }

// IsLink is for errors of NoFollow, which there are none of.
func IsLink(error) bool { return false }

// Owned is true: the directories that we look at are below the user's own.
func Owned(fs.FileInfo, int) bool { return true }

// SetTimes sets when an entry of an open directory was read and changed; "." is the directory itself. A link keeps its times.
func SetTimes(dir *os.File, name string, to time.Time) error {
	path := filepath.Join(dir.Name(), name)
	if info, err := os.Lstat(path); err != nil || info.Mode()&fs.ModeSymlink != 0 {
		return err
	}
	return os.Chtimes(path, to, to)
}

// Raise ends this process as a signal does elsewhere.
func Raise(s syscall.Signal) { os.Exit(128 + int(s)) }

// Gone tells whether there is certainly no process with this id.
func Gone(pid int) bool {
	process, err := windows.OpenProcess(windows.PROCESS_QUERY_LIMITED_INFORMATION, false, uint32(pid))
	if err == nil {
		_ = windows.CloseHandle(process)
	}
	return errors.Is(err, windows.ERROR_INVALID_PARAMETER)
}

// OwnGroup lets a process start a group of its own, which InterruptGroup reaches.
func OwnGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: windows.CREATE_NEW_PROCESS_GROUP}
}

// InterruptGroup asks the processes of a group to end: Go programs, terraform among them, take it for an interrupt.
func InterruptGroup(leader int) {
	_ = windows.GenerateConsoleCtrlEvent(windows.CTRL_BREAK_EVENT, uint32(leader))
}

// KillGroup ends a process with those that it started.
func KillGroup(leader int) {
	_ = exec.Command("taskkill", "/T", "/F", "/PID", strconv.Itoa(leader)).Run()
}

// Duplicate is for files that a tool inherits, see Inherits.
func Duplicate(uintptr) (uintptr, error) { return 0, errors.ErrUnsupported }

// Owner returns -1 for both: Windows has no numeric owners.
func Owner(fs.FileInfo) (uid, gid int) { return -1, -1 }
