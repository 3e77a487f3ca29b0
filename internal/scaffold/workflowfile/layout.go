package workflowfile

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"strconv"

	"github.com/gitopsctr/gitopsctr/internal/dispatch"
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

// checkLayout returns a *NewerLayoutError if a file, which may be empty, has a newer layout. It also refuses a generated file that binds no
// job to its preview, because an update would take some of that file's generated jobs and steps for the team's.
func checkLayout(file []byte) error {
	isGenerated := bytes.Contains(file, []byte(dispatch.DeleteRemoved))
	if isGenerated && !bytes.Contains(file, []byte(dispatch.BindsPreview)) {
		return errors.New("its jobs lack the input previewed-effects, which the update of release 8b0c5701 adds")
	}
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
