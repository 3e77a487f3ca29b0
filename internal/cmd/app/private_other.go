//go:build !linux

package app

// closeProcess has nothing to do where processes do not show their environment to each other in files.
func closeProcess() {}
