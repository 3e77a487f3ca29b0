//go:build unix

package platform

import (
	"errors"
	"io/fs"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// NoFollow is the flag of os.OpenFile that refuses symbolic links.
const NoFollow = syscall.O_NOFOLLOW

// Inherits tells whether a tool can inherit open files beside its standard streams.
const Inherits = true

// ProgramSuffix is what names of programs end with.
const ProgramSuffix = ""

// IsProgram tells whether there is a file that can be run.
func IsProgram(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular() && info.Mode().Perm()&0o111 != 0
}

// MovesOpenFiles tells whether a file can get another name, or go, while it is open.
const MovesOpenFiles = true

// TryLock locks a whole file for its open description, which children inherit. ErrLocked says that it is taken.
func TryLock(f *os.File) error {
	for {
		err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		switch {
		case errors.Is(err, syscall.EINTR):
		case errors.Is(err, syscall.EWOULDBLOCK):
			return ErrLocked
		default:
			return err
		}
	}
}

// Unlock gives a lock back, also for whoever inherited it.
func Unlock(f *os.File) { _ = syscall.Flock(int(f.Fd()), syscall.LOCK_UN) }

// IsLink tells whether NoFollow refused a file because it is a symbolic link.
func IsLink(err error) bool { return errors.Is(err, syscall.ELOOP) }

// Owned tells whether a file belongs to the user.
func Owned(info fs.FileInfo, uid int) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	return ok && int(stat.Uid) == uid
}

// SetTimes sets when an entry of an open directory was read and changed; "." is the directory itself. No link is followed.
func SetTimes(dir *os.File, name string, to time.Time) error {
	t := unix.NsecToTimespec(to.UnixNano())
	return unix.UtimesNanoAt(int(dir.Fd()), name, []unix.Timespec{t, t}, unix.AT_SYMLINK_NOFOLLOW)
}

// Raise sends a signal to this process.
func Raise(s syscall.Signal) { _ = syscall.Kill(os.Getpid(), s) }

// Gone tells whether there is certainly no process with this id.
func Gone(pid int) bool { return errors.Is(syscall.Kill(pid, 0), syscall.ESRCH) }

// OwnGroup lets a process start a group of its own, which InterruptGroup and KillGroup reach with all that it starts.
func OwnGroup() *syscall.SysProcAttr { return &syscall.SysProcAttr{Setpgid: true} }

// InterruptGroup asks the processes of a group to end.
func InterruptGroup(leader int) { _ = syscall.Kill(-leader, syscall.SIGINT) }

// KillGroup ends the processes of a group.
func KillGroup(leader int) { _ = syscall.Kill(-leader, syscall.SIGKILL) }

// Duplicate is a second descriptor for an open file, which no process inherits by itself.
func Duplicate(fd uintptr) (uintptr, error) {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	end, err := syscall.Dup(int(fd))
	if err == nil {
		syscall.CloseOnExec(end)
	}
	return uintptr(end), err
}

// Owner returns the user and group of a file.
func Owner(info fs.FileInfo) (uid, gid int) {
	if stat, ok := info.Sys().(*syscall.Stat_t); ok {
		return int(stat.Uid), int(stat.Gid)
	}
	return -1, -1
}
