package action

import (
	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// byDependabot reports whether Dependabot has started the job, which then has a read-only token and only Dependabot's own secrets.
func (s *step) byDependabot() bool { return s.gh.Getenv("GITHUB_ACTOR") == "dependabot[bot]" }

// dependabotWarnings names the likely cause of a failed Request, if that is a full plan of Dependabot's.
func (s *step) dependabotWarnings(req Request) []report.Problem {
	if req.Operation != params.Plan || req.onlyComparesDocuments() || !s.byDependabot() {
		return nil
	}
	return []report.Problem{report.Explain("Dependabot's jobs lack the repository's secrets, which may be why this plan failed").
		Advising("add read-only credentials as Dependabot secrets, or push a commit of your own to this branch").Problem(report.Warning)}
}
