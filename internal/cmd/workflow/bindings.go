package workflow

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releaselookup"
	"github.com/gitopsctr/gitopsctr/internal/dispatch"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// Bindings limit the job of a manual run to what its approver has seen, because other runs change the environment while it waits. An empty
// value binds nothing. For a stage, each value is a list of memberValues.
type Bindings struct {
	// Effects are those of the preview, and Revision is the target of a rollback.
	Effects, Revision string
}

// These are the names of the Bindings as outputs of route, and as inputs of deliver.
const (
	PreviewedEffects = "previewed-effects"
	RollbackRevision = "rollback-revision"
)

// maxPreviewed is the size of the largest value that a job can receive. The runner passes an input as an environment variable, and Linux
// limits one to 128 KiB, including its name and a final zero byte.
const maxPreviewed = 128<<10 - len("INPUT_"+PreviewedEffects+"=") - 1

// explainLargePreview refuses a run whose job could not start.
func explainLargePreview() *report.Explanation {
	return report.Explain("nothing was changed, because the run changes too many Units to pass its preview on to the next job")
}

// pinRollback returns the form of a rollback with previewed, the commit that the job route showed, as its revision. While the job waits
// for an approver, a name can come to mean another state. So "previous" is refused if the commit has not arrived.
func pinRollback(f dispatch.Run, previewed string) (dispatch.Run, error) {
	switch {
	case f.Operation() != dispatch.Rollback:
	case resource.IsRevision(previewed):
		return f.With(dispatch.Revision, previewed), nil
	case f.Get(dispatch.Revision) == releaselookup.Previous:
		return f, fieldError(dispatch.Revision, "is previous, but this workflow does not pass on the commit that its preview showed",
			"enter that commit instead, and update the workflow with gitopsctr create workflow --force")
	}
	return f, nil
}

// memberValues holds one value of an output of route for each member. A value has no space, and may be empty.
type memberValues map[string]string

func parseMemberValues(text string) memberValues {
	values := memberValues{}
	for entry := range strings.FieldsSeq(text) {
		if name, value, found := strings.Cut(entry, "="); found {
			values[name] = value
		}
	}
	return values
}

func (v memberValues) String() string {
	var entries []string
	for _, name := range slices.Sorted(maps.Keys(v)) {
		entries = append(entries, fmt.Sprintf("%s=%s", name, v[name]))
	}
	return strings.Join(entries, " ")
}
