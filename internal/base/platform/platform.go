// Package platform wraps process groups, file locks and file ownership for each operating system.
package platform

import "errors"

// ErrLocked reports that another process holds the lock.
var ErrLocked = errors.New("locked by another process")
