package platform

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/windows"
)

// NoFollow has no effect on Windows, where creating symbolic links needs privileges.
const NoFollow = 0

// Inherits reports whether child processes can inherit files other than the standard streams. On Windows they cannot, so a run
// cannot detect tools that outlived an earlier, killed run.
const Inherits = false

// ProgramSuffix is the file extension of executables.
const ProgramSuffix = ".exe"

// VariableKey returns the form in which names of environment variables are compared. Windows ignores case, and spells PATH as Path.
func VariableKey(name string) string { return strings.ToUpper(name) }

// IsProgram reports whether path is a regular file.
func IsProgram(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

// MovesOpenFiles is false: an open file cannot be renamed or deleted.
const MovesOpenFiles = false

// TryLock takes an exclusive lock, or returns ErrLocked.
func TryLock(f *os.File) error {
	err := windows.LockFileEx(windows.Handle(f.Fd()), windows.LOCKFILE_EXCLUSIVE_LOCK|windows.LOCKFILE_FAIL_IMMEDIATELY, 0, 1, 0, lockOffset())
	if errors.Is(err, windows.ERROR_LOCK_VIOLATION) {
		return ErrLocked
	}
	return err
}

// Unlock releases a lock.
func Unlock(f *os.File) { _ = windows.UnlockFileEx(windows.Handle(f.Fd()), 0, 1, 0, lockOffset()) }

// lockOffset returns the position of the locked byte. It is past the end of the file, because other processes cannot read locked
// bytes.
func lockOffset() *windows.Overlapped { return &windows.Overlapped{OffsetHigh: 1} }

// IsLink returns false, because NoFollow has no effect.
func IsLink(error) bool { return false }

// Owned returns true: ownership is not checked on Windows.
func Owned(fs.FileInfo, int) bool { return true }

// Private reports whether a file is a directory. The temporary directory of Windows belongs to one user.
func Private(info fs.FileInfo) bool { return info.IsDir() }

// SetTimes sets the access and modification times of an entry of dir. It skips links.
func SetTimes(dir *os.File, name string, accessed, modified time.Time) error {
	path := filepath.Join(dir.Name(), name)
	if info, err := os.Lstat(path); err != nil || info.Mode()&fs.ModeSymlink != 0 {
		return err
	}
	return os.Chtimes(path, accessed, modified)
}

// FreeSpace returns the bytes that the user can still write to the volume of dir.
func FreeSpace(dir string) (int64, error) {
	name, err := windows.UTF16PtrFromString(dir)
	if err != nil {
		return 0, err
	}
	var free uint64
	err = windows.GetDiskFreeSpaceEx(name, &free, nil, nil)
	return int64(free), err
}

// IsDiskFull reports whether a write failed for lack of space.
func IsDiskFull(err error) bool {
	return errors.Is(err, windows.ERROR_DISK_FULL) || errors.Is(err, windows.ERROR_HANDLE_DISK_FULL)
}

// Raise exits with the status that a Unix shell reports for the signal.
func Raise(s syscall.Signal) { os.Exit(128 + int(s)) }

// Gone reports whether there is certainly no process with this id.
func Gone(pid int) bool {
	process, err := windows.OpenProcess(windows.PROCESS_QUERY_LIMITED_INFORMATION, false, uint32(pid))
	if err == nil {
		_ = windows.CloseHandle(process)
	}
	return errors.Is(err, windows.ERROR_INVALID_PARAMETER)
}

// OwnGroup returns the attributes that start a new process group.
func OwnGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: windows.CREATE_NEW_PROCESS_GROUP}
}

// InterruptGroup sends Ctrl+Break, which Go programs such as Terraform treat as an interrupt.
func InterruptGroup(leader int) {
	_ = windows.GenerateConsoleCtrlEvent(windows.CTRL_BREAK_EVENT, uint32(leader))
}

// KillGroup kills a process and its descendants.
func KillGroup(leader int) {
	_ = exec.Command("taskkill", "/T", "/F", "/PID", strconv.Itoa(leader)).Run()
}

// GroupRuns returns false: the processes of a group cannot be listed.
func GroupRuns(int) bool { return false }

// GroupPrograms returns nil, for the same reason.
func GroupPrograms(int) []string { return nil }

// Duplicate is not supported; see Inherits.
func Duplicate(uintptr) (uintptr, error) { return 0, errors.ErrUnsupported }

// Owner returns -1 for both: Windows has no numeric owners.
func Owner(fs.FileInfo) (uid, gid int) { return -1, -1 }
