package app

import (
	"cmp"
	"encoding/json"
	"os"

	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
)

// A ciJob is the CI job that this process runs in. A field is "" if it is unknown.
type ciJob struct {
	// user has started the job, and url is its page.
	user, url string
}

// currentJob reads the job from the variables of GitHub Actions and its relatives, of GitLab CI or of Jenkins.
func currentJob(s *cli.IO) ciJob {
	actor := s.Getenv("GITHUB_ACTOR") // a job of any system can set it to name its user
	switch {
	case s.Getenv("GITHUB_RUN_ID") != "":
		server := cmp.Or(s.Getenv("GITHUB_SERVER_URL"), "https://github.com")
		return ciJob{user: actor, url: server + "/" + s.Getenv("GITHUB_REPOSITORY") + "/actions/runs/" + s.Getenv("GITHUB_RUN_ID")}
	case s.Getenv("GITLAB_CI") != "":
		return ciJob{user: cmp.Or(actor, s.Getenv("GITLAB_USER_LOGIN")), url: s.Getenv("CI_JOB_URL")}
	case s.Getenv("JENKINS_URL") != "":
		return ciJob{user: cmp.Or(actor, s.Getenv("BUILD_USER_ID")), url: s.Getenv("BUILD_URL")}
	}
	return ciJob{user: actor}
}

// hasPublicLog reports whether GitLab or the job's event says that the repository is public.
func hasPublicLog(s *cli.IO) bool {
	if s.Getenv("CI_PROJECT_VISIBILITY") == "public" {
		return true
	}
	var event struct{ Repository struct{ Private *bool } }
	data, err := os.ReadFile(s.Getenv("GITHUB_EVENT_PATH"))
	if err != nil || json.Unmarshal(data, &event) != nil {
		return false
	}
	return event.Repository.Private != nil && !*event.Repository.Private
}
