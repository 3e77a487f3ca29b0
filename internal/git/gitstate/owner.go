package gitstate

import (
	"os"

	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// ours tells whether all the files that exist of some belong to the user that this process acts as. What cannot be told is
// not ours.
func ours(paths ...string) bool {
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
