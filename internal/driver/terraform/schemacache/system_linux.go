package schemacache

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"syscall"
)

// available reports whether the system can identify the tool behind a connection, and end providers when this process is killed.
const available = true

// processAttributes puts a provider into a process group, and lets the kernel kill it when this process dies.
func processAttributes(group int) *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Setpgid: true, Pgid: group, Pdeathsig: syscall.SIGKILL}
}

// fileIdentity returns a text that changes when a file is written or replaced.
func fileIdentity(info fs.FileInfo) string {
	stat, _ := info.Sys().(*syscall.Stat_t) // the type for all files of the system
	return fmt.Sprint(stat.Dev, stat.Ino, stat.Mtim, stat.Ctim)
}

// peerPID returns the process at the other end of a connection.
func peerPID(conn *net.UnixConn) (int, error) {
	raw, err := conn.SyscallConn()
	if err != nil {
		return 0, err
	}
	var peer *syscall.Ucred
	var peerErr error
	err = raw.Control(func(fd uintptr) {
		peer, peerErr = syscall.GetsockoptUcred(int(fd), syscall.SOL_SOCKET, syscall.SO_PEERCRED)
	})
	if err := errors.Join(err, peerErr); err != nil {
		return 0, err
	}
	return int(peer.Pid), nil
}
