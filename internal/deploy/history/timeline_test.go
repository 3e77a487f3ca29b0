package history

import (
	"slices"
	"strings"
	"testing"
)

func TestTimelineFindsWithdrawals(t *testing.T) {
	t.Parallel()
	byKind := VersionPart{Same: func(a, b Version) bool { return a.Kind == b.Kind }, Undoes: func(_, _ Version) bool { return true }}
	for _, c := range []struct {
		name string
		// history is sorted from old to new. The job brings the version B.
		history, head string
		withdrawn     bool
	}{
		{"it is current", "A B", "B", false},
		{"further releases", "A B C D", "E", false},
		{"a rollback", "A B A", "B", true},
		{"a rollback over two releases", "A B C A", "C", true},
		{"a fix after its rollback", "A B A C", "C", true},
		{"released again after its rollback", "A B A B", "B", false},
		{"a later release is rolled back to it", "A B C B", "C", false},
		{"a rollback between later releases", "A B C D C", "D", false},
		{"it is a revert that was rolled back", "B A B A", "B", true},
		{"a revert that is not deployed yet", "A B", "A", true},
		{"many documents with its content", "A" + strings.Repeat(" B", 2*maxEarlierVersions) + " A", "B", true},
		{"it was never published", "A C A", "A", false},
	} {
		var versions []Version
		for _, name := range slices.Backward(strings.Fields(c.history)) {
			versions = append(versions, Version{Kind: name})
		}
		line := newTimeline(versions, Version{Kind: "B"}, byKind)
		if got := line.returned() || line.returnsWith(Version{Kind: c.head}); got != c.withdrawn {
			t.Errorf("%s: want withdrawn %t, got %t", c.name, c.withdrawn, got)
		}
	}
}
