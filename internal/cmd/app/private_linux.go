package app

import "golang.org/x/sys/unix"

// closeProcess makes /proc/PID of this process root's own and forbids to trace it. A tool that is started gets a process of
// its own, which this does not concern. Only a tool with CAP_SYS_PTRACE, CAP_SYS_ADMIN or CAP_PERFMON, as root has them outside of containers, gets by.
func closeProcess() {
	_ = unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0) // a kernel without it has nothing to close
}
