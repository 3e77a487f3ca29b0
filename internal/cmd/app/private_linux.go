package app

import "golang.org/x/sys/unix"

// protectProcess blocks ptrace and access to /proc/PID, without affecting child processes. Tools with CAP_SYS_PTRACE,
// CAP_SYS_ADMIN or CAP_PERFMON, such as root outside a container, can still inspect it.
func protectProcess() {
	_ = unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0) // best effort
}
