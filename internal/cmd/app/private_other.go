//go:build !linux

package app

// protectProcess does nothing on systems without /proc/PID/environ.
func protectProcess() {}
