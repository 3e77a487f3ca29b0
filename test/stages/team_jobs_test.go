package stages

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
	"github.com/gitopsctr/gitopsctr/internal/git/gittest"
)

// start runs a job of a push, or of a manual run with a form. It returns the index of the job that it starts.
func (m *team) start(commit, name string, form []string, env ...string) int {
	operation := []string{"INPUT_OPERATION=deliver"}
	switch name {
	case "route":
		operation = []string{"INPUT_OPERATION=route", "INPUT_ENVIRONMENT="}
	case "plan-promotion":
		operation = append(operation, "INPUT_PLAN=true", "INPUT_ENVIRONMENT=")
	}
	m.lastJob = func() int {
		event := []string{"GITHUB_EVENT_NAME=" + m.writeEvent(commit, form), "GITHUB_REF=refs/heads/main", "INPUT_GITHUB-TOKEN=job-token"}
		return m.runJob(commit, name, form, slices.Concat(operation, event, env))
	}
	return m.lastJob()
}

// startWithEvent runs a job of a pull request or a schedule. The caller writes the event, and names it in env.
func (m *team) startWithEvent(commit, environment string, env ...string) {
	m.lastJob = func() int { return m.runJob(commit, environment, nil, env) }
	m.lastJob()
}

// writeEvent writes the event of a push, or of a manual run with a form. It returns the name of the event.
func (m *team) writeEvent(commit string, form []string) string {
	inputs := map[string]string{}
	for _, field := range form {
		name, value, _ := strings.Cut(field, "=")
		inputs[name] = value
	}
	before, _, _ := strings.Cut(m.git("rev-parse", commit+"^@"), "\n")
	event, err := json.Marshal(map[string]any{"inputs": inputs, "before": before,
		"repository": map[string]any{"default_branch": "main", "private": true}})
	m.check(err)
	gittest.Write(m.t, filepath.Join(m.dir, "event.json"), string(event))
	if len(form) == 0 {
		return "push"
	}
	return "workflow_dispatch"
}

// runJob runs a job of the present run in the clone, and checks its reports and the comments on pull requests.
func (m *team) runJob(commit, name string, form, env []string) int {
	stages := "test live"
	if m.allStages || slices.Contains(form, "environment=partner") {
		stages += " partner"
	}
	output, summary := filepath.Join(m.dir, "output"), filepath.Join(m.dir, "summary")
	m.env = append([]string{"GITOPSCTR_STAGES=" + stages, "GITOPSCTR_OMITTED=partner", "INPUT_ENVIRONMENT=" + name,
		"GITHUB_WORKSPACE=" + m.clone, "GITHUB_SHA=" + m.git("rev-parse", commit), "GITHUB_ACTOR=operator",
		"GITHUB_EVENT_PATH=" + filepath.Join(m.dir, "event.json"), "GITHUB_OUTPUT=" + output, "GITHUB_STEP_SUMMARY=" + summary,
		"GITHUB_SERVER_URL=" + m.github.URL, "GITHUB_API_URL=" + m.github.URL, "GITHUB_REPOSITORY=" + forgetest.Repository,
		fmt.Sprint("GITHUB_RUN_ID=", m.run), fmt.Sprint("GITHUB_RUN_ATTEMPT=", m.attempt)}, env...)
	comments, before := m.outcomes(name), m.deployments(name)
	next, _ := m.checkJob(commit, name, form, func() (string, int) {
		gittest.Write(m.t, output, "")
		gittest.Write(m.t, summary, "")
		stdout, stderr, exit := m.execute(m.env, "action")
		return stdout + stderr, exit
	})
	m.checkOutcomes(name, comments, before)
	return next
}
