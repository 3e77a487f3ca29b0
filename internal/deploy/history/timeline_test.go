package history

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

func TestTimelineFindsWithdrawals(t *testing.T) {
	t.Parallel()
	byKind := Aspect{Same: func(a, b Version) bool { return a.Kind == b.Kind }, Undoes: func(_, _ Version) bool { return true }}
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

func TestDifferencesNameFields(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		a, b string
		want []string
	}{
		{`{v: {tag: 1, size: 1}}`, `{v: {tag: 2, size: 1}}`, []string{"/v/tag"}},
		{`{v: null}`, `{v: {a/b: 1}}`, []string{"/v/a~1b"}},
		{`{v: [x, read]}`, `{v: [y, new]}`, []string{"/v/0"}},
		{`{v: [x]}`, `{v: []}`, []string{"/v"}},
	} {
		a, errA := document.Decode("a.yaml", []byte(c.a))
		b, errB := document.Decode("b.yaml", []byte(c.b))
		if errA != nil || errB != nil {
			t.Fatal(errA, errB)
		}
		if diff := cmp.Diff(c.want, differences("", a, b, []string{"/v/1"})); diff != "" {
			t.Errorf("%s and %s (-want +got):\n%s", c.a, c.b, diff)
		}
	}
}
