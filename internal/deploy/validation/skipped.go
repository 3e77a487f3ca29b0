package validation

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// maxSkippedNames is how many files a note about skipped ones names.
const maxSkippedNames = 10

// Skipped names the files in dir that are not documents, or returns "".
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
