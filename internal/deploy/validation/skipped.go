package validation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// maxSkippedNames limits the number of files that Skipped names.
const maxSkippedNames = 10

// Skipped returns a message that names the skipped files of dir, which are not documents. It returns "" if there are none.
func Skipped(dir string, skipped []string) string {
	if len(skipped) == 0 {
		return ""
	}
	names := slices.Clone(skipped)
	for i, name := range names {
		names[i] = fmt.Sprintf("%q", strings.TrimPrefix(name, dir+"/"))
	}
	return "not read, since the name of a document ends in .yaml, .yml or .json: " + wording.Some(names, maxSkippedNames)
}
