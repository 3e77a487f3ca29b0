package workflowfile

import (
	"fmt"
	"regexp"
	"strconv"
)

// fileLayout is the number that a comment in the workflow gives. A release refuses to update a file with a higher one, so raise it only if
// an earlier release would damage the file. A file without the comment has the first layout.
const fileLayout = 1

// layoutComment matches the start of that comment, which must stay the same in all releases.
var layoutComment = regexp.MustCompile(`(?m)^# Layout (\d{1,9})\.`)

// A NewerLayoutError refuses to update the workflow of a newer release.
type NewerLayoutError struct{ layout int }

func (e *NewerLayoutError) Error() string {
	return fmt.Sprintf("it has layout %d, which is newer than layout %d of this release; upgrade gitopsctr", e.layout, fileLayout)
}

// checkLayout returns a *NewerLayoutError if a file, which may be empty, has a newer layout.
func checkLayout(file []byte) error {
	match := layoutComment.FindStringSubmatch(string(file))
	if match == nil {
		return nil
	}
	if layout, _ := strconv.Atoi(match[1]); layout > fileLayout { // the pattern admits only numbers
		return &NewerLayoutError{layout}
	}
	return nil
}

// FileLayout returns the number for the comment.
func (workflowData) FileLayout() int { return fileLayout }
