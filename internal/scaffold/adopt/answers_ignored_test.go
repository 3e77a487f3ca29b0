package adopt

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestExclusionsThatTheProjectLacks(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		project         string
		unmanaged, want []string
	}{
		"a new Project stores them": {project: "README.md"},
		"an existing Project":       {project: "gitopsctr.yaml", want: list("old/a, tools: " + noteUnstoredExclusion("gitopsctr.yaml"))},
		"one is stored":             {project: "gitopsctr.yaml", unmanaged: list("old"), want: list("tools: " + noteUnstoredExclusion("gitopsctr.yaml"))},
		"both are stored":           {project: "gitopsctr.yaml", unmanaged: list("old/*", "tools")},
	} {
		p, err := Propose(treeOf(files{test.project: "", "old/a/main.tf": s3("a")}), Options{Project: "shop", Environment: "production",
			Answers: Answers{Exclude: list("old/a", "./tools/")}, Unmanaged: test.unmanaged, Applications: Applications{Paths: list("tools")}})
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, n := range p.Notes {
			got = append(got, n.String())
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
