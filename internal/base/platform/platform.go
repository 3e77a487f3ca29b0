// Package platform has what operating systems do in ways of their own: process groups, file locks, owners of files. It knows nothing of
// what they are for.
//
// On Windows the program reads, publishes and runs drivers as elsewhere. What it cannot do there is said at each function.
package platform

import "errors"

// ErrLocked tells that somebody else has a lock.
var ErrLocked = errors.New("locked by another process")
