package gitstate

import (
	"os"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// ownedByUser reports whether all existing paths belong to the effective user. An unknown owner counts as another user.
func ownedByUser(paths ...string) bool {
	for _, p := range paths {
		info, err := os.Stat(p)
		if os.IsNotExist(err) {
			continue
		}
		if err != nil {
			return false
		}
		if !platform.Owned(info, os.Geteuid()) {
			return false
		}
	}
	return true
}
