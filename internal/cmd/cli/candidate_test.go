package cli

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/engine/changegate"
)

func TestBaseOfACandidateEvent(t *testing.T) {
	t.Parallel()
	const sides = `"head": {"sha": "c3", "ref": "top"}, "base": {"sha": "c2", "ref": "bottom"}`
	for name, tc := range map[string]struct {
		pull string
		want changegate.CandidateCheck
	}{
		"a pull request": {sides, changegate.CandidateCheck{Head: "c3", HeadRef: "top", Base: "c2", BaseRef: "bottom"}},
		"one in a stack": {sides + `, "stack": {"base": {"sha": "c1", "ref": "gitopsctr/desired/prod"}}`,
			changegate.CandidateCheck{Head: "c3", HeadRef: "top", Base: "c1", BaseRef: "gitopsctr/desired/prod"}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "event.json")
			if err := os.WriteFile(file, []byte(`{"pull_request": {`+tc.pull+"}}"), 0o600); err != nil {
				t.Fatal(err)
			}
			got, err := readCandidateEvent(file)
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
