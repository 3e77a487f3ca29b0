package driver

import "golang.org/x/sys/unix"

// widen enlarges a pipe. If we are killed, the tool can continue only until the pipe is full.
func widen(fd int) { _, _ = unix.FcntlInt(uintptr(fd), unix.F_SETPIPE_SZ, pipeCapacity) }
