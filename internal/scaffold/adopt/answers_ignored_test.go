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

func TestEnvironmentThatOnlyFilesName(t *testing.T) {
	t.Parallel()
	repository := treeOf(files{"test/app/main.tf": s3("a") + sized, "test/app/production.tfvars": "size = 2\n"})
	p := propose(t, repository, Answers{Environments: list("production")})
	if want := "test/app/production.tfvars: " + noteUnassignedFile; !hasNote(p, want) || hasNote(p, "production: "+noteNoSuchEnvironment) {
		t.Errorf("want the note %q, got %v", want, p.Notes)
	}
	p = propose(t, repository, Answers{Environments: list("production", "test/app:production")})
	if len(p.Units) != 1 || !cmp.Equal(p.Units[0].VarFiles, list("production.tfvars")) {
		t.Errorf("want a Unit with that file after following the note, got %+v and %v", p.Units, p.Notes)
	}
}
