package application

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A commitTree is a driver.Tree without links.
type commitTree struct{ fstest.MapFS }

func (commitTree) ID(string) string { return "" }

func (t commitTree) Real(name string) (string, bool) {
	_, err := t.Stat(name)
	return name, err == nil
}

func TestDeployedSourcesAreMarkedExisting(t *testing.T) {
	t.Parallel()
	const dev = "deployment/environments/dev/environment.yaml"
	all := list("dev/c", "dev/o", "dev/p", "prod/c", "prod/o", "prod/p")
	for name, test := range map[string]struct {
		// guarded lists the environments with the policy "adoption: review".
		guarded                  []string
		automated, kubernetesJob bool
		// other is a further file, and then holds the files of the commit that added the first Unit.
		other string
		then  files
		want  []string
	}{
		"no automation":          {},
		"CI":                     {automated: true, want: all},
		"Argo CD":                {other: manifest("argoproj.io/v1alpha1", "Application", "name: a"), want: all},
		"a template for Argo CD": {other: manifest("argoproj.io/v1alpha1", "Application", "name: a") + "{{ end }}", want: all},
		"Flux":                   {other: manifest("helm.toolkit.fluxcd.io/v2", "HelmRelease", "name: a"), want: all},
		"CI under the policy":    {automated: true, guarded: list("dev"), want: list("prod/c", "prod/o", "prod/p")},
		"a job under the policy": {automated: true, kubernetesJob: true, guarded: list("dev", "prod"), want: all},
		"Flux under the policy":  {other: manifest("helm.toolkit.fluxcd.io/v2", "HelmRelease", "name: a"), guarded: list("dev", "prod"), want: all},
		"Argo Workflows":         {other: manifest("argoproj.io/v1alpha1", "Workflow", "name: a")},
		"later sources":          {automated: true, then: files{dev: "", "c/README": "", "o/README": "", "p/README": ""}},
		"a later environment": {automated: true, then: files{dev: "", "c/Chart.yaml": "", "o/kustomization.yml": "", "p/a.yaml": ""},
			want: list("dev/c", "dev/o", "dev/p")},
		"an environment that was left out": {automated: true, then: files{dev: "", "c/Chart.yaml": "", "c/values-prod.yaml": "", "p/a.yaml": ""},
			want: list("dev/c", "dev/p", "prod/c", "prod/p")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := layout{files: files{"Dockerfile": "", "c/Chart.yaml": "name: c", "c/values-prod.yaml": "",
				"o/kustomization.yaml": "resources: []", "p/a.yaml": pod("a"), "other.yaml": test.other}}.survey(t)
			s.Automated, s.KubernetesJob = test.automated, test.kubernetesJob
			for i, e := range s.Environments {
				s.Environments[i].ReviewsAdoption = slices.Contains(test.guarded, e.Name)
			}
			if test.then != nil {
				s.AtAdoption = func() (driver.Tree, error) { return commitTree{test.then.tree()}, nil }
			}
			var got []string
			for _, u := range propose(t, s).Units {
				if written(t, u).Existing() {
					got = append(got, u.Environment+"/"+u.Name)
				}
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("(-want +got):\n%s", diff)
			}
		})
	}
}
