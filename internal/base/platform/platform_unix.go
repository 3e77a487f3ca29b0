//go:build unix

package platform

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// NoFollow is the flag of os.OpenFile that refuses symbolic links.
const NoFollow = syscall.O_NOFOLLOW

// Inherits reports whether child processes can inherit files other than the standard streams.
const Inherits = true

// ProgramSuffix is the file extension of executables.
const ProgramSuffix = ""

// VariableKey returns the form in which names of environment variables are compared.
func VariableKey(name string) string { return name }

// IsProgram reports whether path is an executable file.
func IsProgram(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular() && info.Mode().Perm()&0o111 != 0
}

// MovesOpenFiles reports whether an open file can be renamed or deleted.
const MovesOpenFiles = true

// TryLock takes an exclusive lock, which child processes inherit, or returns ErrLocked.
func TryLock(f *os.File) error {
	for {
		err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		switch {
		case errors.Is(err, syscall.EINTR): // interrupted by a signal; try again
		case errors.Is(err, syscall.EWOULDBLOCK):
			return ErrLocked
		default:
			return err
		}
	}
}

// Unlock releases a lock, including its inherited copies.
func Unlock(f *os.File) { _ = syscall.Flock(int(f.Fd()), syscall.LOCK_UN) }

// IsLink reports whether NoFollow refused a file because it is a symbolic link.
func IsLink(err error) bool { return errors.Is(err, syscall.ELOOP) }

// Owned reports whether a file belongs to the user.
func Owned(info fs.FileInfo, uid int) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(stat.Uid) == uid
}

// Private reports whether a file is a directory that only this user can enter.
func Private(info fs.FileInfo) bool {
	return info.IsDir() && info.Mode().Perm() == 0o700 && Owned(info, os.Getuid())
}

// SetTimes sets the access and modification times of an entry of dir, without following links.
func SetTimes(dir *os.File, name string, accessed, modified time.Time) error {
	times := []unix.Timespec{unix.NsecToTimespec(accessed.UnixNano()), unix.NsecToTimespec(modified.UnixNano())}
	return unix.UtimesNanoAt(int(dir.Fd()), name, times, unix.AT_SYMLINK_NOFOLLOW)
}

// FreeSpace returns the bytes that an ordinary user can still write to the file system of dir.
func FreeSpace(dir string) (int64, error) {
	var stat unix.Statfs_t
	err := unix.Statfs(dir, &stat)
	return int64(stat.Bavail) * int64(stat.Bsize), err //nolint:unconvert // the types differ between systems
}

// IsDiskFull reports whether a write failed for lack of space.
func IsDiskFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}

// Raise sends a signal to this process.
func Raise(s syscall.Signal) { _ = syscall.Kill(os.Getpid(), s) }

// Gone reports whether there is certainly no process with this id.
func Gone(pid int) bool { return errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) }

// OwnGroup returns the attributes that start a new process group.
func OwnGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// InterruptGroup sends SIGINT to a process group.
func InterruptGroup(leader int) { _ = syscall.Kill(-leader, syscall.SIGINT) }

// KillGroup sends SIGKILL to a process group.
func KillGroup(leader int) { _ = syscall.Kill(-leader, syscall.SIGKILL) }

// GroupRuns reports whether a process group has a process that has not ended.
func GroupRuns(leader int) bool { return len(GroupPrograms(leader)) > 0 }

// GroupPrograms returns the program of each process in a group that has not ended. On Linux it ignores zombies, which process 1 of a
// container may never collect. Without /proc, it returns one placeholder for all processes.
func GroupPrograms(leader int) (programs []string) {
	if errors.Is(syscall.Kill(-leader, 0), syscall.ESRCH) {
		return nil
	}
	files, _ := filepath.Glob("/proc/[0-9]*/stat") // the pattern is valid
	if len(files) == 0 {
		return []string{"unknown programs"}
	}
	for _, file := range files {
		stat, _ := os.ReadFile(file) // the process may be gone
		// The state, the parent and the group follow the program's name in parentheses.
		nameEnd := bytes.LastIndexByte(stat, ')')
		fields := strings.Fields(string(stat[nameEnd+1:]))
		if len(fields) > 2 && fields[0] != "Z" && fields[2] == strconv.Itoa(leader) {
			programs = append(programs, string(stat[bytes.IndexByte(stat, '(')+1:nameEnd]))
		}
	}
	return programs
}

// Duplicate duplicates a descriptor and sets close-on-exec.
func Duplicate(fd uintptr) (uintptr, error) {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	duplicate, err := syscall.Dup(int(fd))
	if err != nil {
		return uintptr(duplicate), err
	}
	syscall.CloseOnExec(duplicate)
	return uintptr(duplicate), nil
}

// Owner returns the user and group of a file.
func Owner(info fs.FileInfo) (uid, gid int) {
	if stat, ok := info.Sys().(*syscall.Stat_t); ok {
		return int(stat.Uid), int(stat.Gid)
	}
	return -1, -1
}
