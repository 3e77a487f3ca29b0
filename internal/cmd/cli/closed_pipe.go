package cli

import (
	"errors"
	"io/fs"
	"os"
	"slices"
	"syscall"
)

// readerGone reports whether err consists only of failed writes to a closed standard output or error, as when the output is piped
// to head. That does not fail a command, but any other error that is joined to it does.
func readerGone(err error) bool {
	var joined interface{ Unwrap() []error }
	if errors.As(err, &joined) {
		return !slices.ContainsFunc(joined.Unwrap(), func(part error) bool { return !readerGone(part) })
	}
	var write *fs.PathError
	if !errors.As(err, &write) || write.Op != "write" {
		return false
	}
	standardStream := write.Path == os.Stdout.Name() || write.Path == os.Stderr.Name()
	closed := errors.Is(write.Err, syscall.EPIPE) || errors.Is(write.Err, syscall.EIO)
	return standardStream && closed
}

// ignoreClosedPipe returns nil if err only means that the reader of the output has exited, so that the command can still
// determine its exit code.
func ignoreClosedPipe(err error) error {
	if readerGone(err) {
		return nil
	}
	return err
}
