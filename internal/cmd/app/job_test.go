package app

import (
	"os"
	"path/filepath"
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

func TestHasPublicLog(t *testing.T) {
	t.Parallel()
	event := func(text string) string {
		file := filepath.Join(t.TempDir(), "event.json")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return "GITHUB_EVENT_PATH=" + file
	}
	for variable, want := range map[string]bool{
		"CI=true":                                   false,
		"CI_PROJECT_VISIBILITY=public":              true,
		"CI_PROJECT_VISIBILITY=internal":            false,
		event(`{"repository": {"private": false}}`): true,
		event(`{"repository": {"private": true}}`):  false,
		event(`{}`): false,
	} {
		if got := hasPublicLog(&cli.IO{Environ: []string{variable}}); got != want {
			t.Errorf("%s: want %t, got %t", variable, want, got)
		}
	}
}
