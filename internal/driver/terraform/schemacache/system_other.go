//go:build !linux

package schemacache

import (
	"errors"
	"io/fs"
	"net"
	"syscall"
)

// available is false, so the functions below are never called. See system_linux.go.
const available = false

func processAttributes(int) *syscall.SysProcAttr { return nil }

func fileIdentity(fs.FileInfo) string { return "" }

func peerPID(*net.UnixConn) (int, error) { return 0, errors.ErrUnsupported }
