package driver

import "context"

// A StateRecoverer repairs the state that its tool keeps in a backend, after a run has died or has lost its login. workspace is that of
// an UnsavedState, or "" for the one that the Unit selects.
type StateRecoverer interface {
	// UnlockState removes the state's lock if it has the given ID, and fails for any other. removed is false if there was no lock.
	UnlockState(ctx context.Context, u Unit, workspace, id string) (removed bool, err error)
	// PushState stores the content of an UnsavedState. It fails if the backend has a newer or unrelated state.
	PushState(ctx context.Context, u Unit, workspace string, content []byte) error
}

// An UnsavedState identifies a file of a Leftover that StateRecoverer.PushState can store.
type UnsavedState struct {
	// Digest is the SHA-256 of the file, in hexadecimal.
	Digest string
	// Workspace is the one in which the tool ran. A hook may have selected it for that command alone.
	Workspace string
}
