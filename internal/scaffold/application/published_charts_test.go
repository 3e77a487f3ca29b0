package application

import (
	"slices"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

func TestJobThatDeploysAPublishedChart(t *testing.T) {
	t.Parallel()
	for command, want := range map[string]string{
		"helm upgrade --install cache bitnami/redis -f redis.yaml":                     "redis",
		"helm -n ${{ inputs.ns }} upgrade -i \\\n --wait db oci://example.test/a/pg:1": "pg",
		"helm install -f a.yaml web nginx --repo=https://example.test":                 "nginx",
		"helm upgrade --install web charts/web":                                        "",
		"helm upgrade --install web ./other/web --set image=acme/web":                  "",
		"helm upgrade --install web $CHART":                                            "",
		"helm install cache bitnami/redis --dry-run":                                   "",
		"# helm install cache bitnami/redis":                                           "",
	} {
		s := layout{files: files{"Dockerfile": "", "deploy/charts/web/Chart.yaml": "name: web", "ci.sh": command}}.survey(t)
		s.JobFiles = list("ci.sh")
		notes := propose(t, s).Notes
		got := ""
		if i := slices.IndexFunc(notes, func(n scaffold.Note) bool { return n.Text == notePublishedChart }); i >= 0 {
			got = notes[i].Places[0]
		}
		if want != "" {
			want = "ci.sh (" + want + ")"
		}
		if got != want {
			t.Errorf("%q: want %q, got %q", command, want, got)
		}
	}
}
