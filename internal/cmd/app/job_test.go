package app

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
)

func TestCurrentJob(t *testing.T) {
	t.Parallel()
	const (
		github  = "GITHUB_SERVER_URL=https://forge.test GITHUB_REPOSITORY=o/r GITHUB_RUN_ID=7 GITHUB_ACTOR=pusher "
		gitlab  = "GITLAB_CI=true GITLAB_USER_LOGIN=merger CI_JOB_URL=https://gitlab.test/o/r/-/jobs/8 "
		jenkins = "JENKINS_URL=https://jenkins.test/ BUILD_URL=https://jenkins.test/job/r/9/ "
	)
	for variables, want := range map[string]ciJob{
		"":                                {},
		"BUILD_URL=https://other.test/":   {},
		"GITHUB_ACTOR=operator":           {user: "operator"},
		github:                            {"pusher", "https://forge.test/o/r/actions/runs/7"},
		github + gitlab + jenkins:         {"pusher", "https://forge.test/o/r/actions/runs/7"},
		gitlab:                            {"merger", "https://gitlab.test/o/r/-/jobs/8"},
		gitlab + "GITHUB_ACTOR=operator":  {"operator", "https://gitlab.test/o/r/-/jobs/8"},
		jenkins:                           {url: "https://jenkins.test/job/r/9/"},
		jenkins + "BUILD_USER_ID=starter": {"starter", "https://jenkins.test/job/r/9/"},
	} {
		if got := currentJob(&cli.IO{Environ: strings.Fields(variables)}); got != want {
			t.Errorf("%q: want %+v, got %+v", variables, want, got)
		}
	}
}
