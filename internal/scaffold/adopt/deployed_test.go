package adopt

import (
	"maps"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestUnitsOfRepositoriesWithCIAreMarkedExisting(t *testing.T) {
	t.Parallel()
	const action = "steps: [{uses: gitopsctr/gitopsctr@v1}]\n"
	for name, tt := range map[string]struct {
		file, text string
		want       bool
	}{
		"a workflow that does not mention Terraform": {".github/workflows/ci.yml", "on: push", true},
		"Atlantis":                         {"atlantis.yaml", "version: 3", true},
		"Azure Pipelines":                  {"azure-pipelines.yml", "", true},
		"Cloud Build in a root":            {"app/cloudbuild.yaml", "", true},
		"Jenkins":                          {"ci/Jenkinsfile.deploy", "", true},
		"Drone":                            {".drone.yml", "", true},
		"gitopsctr beside an older job":    {".gitlab-ci.yml", action + "script: terraform apply", true},
		"gitopsctr only in a comment":      {".gitlab-ci.yml", "# move to gitopsctr", true},
		"the workflow of gitopsctr":        {".github/workflows/deploy.yml", action, false},
		"a Makefile":                       {"Makefile", "apply:\n\tterraform apply", false},
		"a forge's files that start no CI": {".github/CODEOWNERS", "", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := propose(t, treeOf(files{"app/main.tf": s3("app"), tt.file: tt.text}), Answers{})
			if got := p.Units[0].Existing; got != tt.want {
				t.Errorf("want %t, got %t", tt.want, got)
			}
		})
	}
}

func TestLaterInitMarksOnlyWhatPredatesTheAdoption(t *testing.T) {
	t.Parallel()
	then := files{"app/main.tf": partial, "app/dev.tfbackend": s3Settings("dev"), "app/prod.tfbackend": s3Settings("prod"),
		"skipped/main.tf": partial}
	now := files{"app/staging.tfbackend": s3Settings("staging"), "skipped/dev.tfbackend": s3Settings("skipped"), "dev/queue/main.tf": s3("queue")}
	maps.Copy(now, then)
	p, err := Propose(treeOf(now), Options{Environment: "production", HasMarkedUnit: true,
		Existing:   []ExistingUnit{{Environment: "dev", Name: "app", SourcePath: "app"}},
		AtAdoption: func() (driver.Tree, error) { return treeWithoutLinks{treeOf(then)}, nil }})
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]bool{}
	for _, u := range p.Units {
		got[u.Environment+"/"+u.Name] = u.Existing
	}
	want := map[string]bool{"dev/app": false, "prod/app": true, "dev/skipped": true, "staging/app": false, "dev/queue": false}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
