package architecture

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

func contentOf(t *testing.T, file string) string {
	t.Helper()
	data, err := os.ReadFile("../../" + file)
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// TestHandWrittenWorkflowsLogIn checks the workflows that users copy. A job that runs drivers has a login, the permission for its token,
// and a GitHub environment if it reads the variables that the guide stores there.
func TestHandWrittenWorkflowsLogIn(t *testing.T) {
	t.Parallel()
	_, own, _ := strings.Cut(contentOf(t, "docs/guides/own-workflow.md"), "# .github/workflows/deploy.yml\n")
	own, _, _ = strings.Cut(own, "```")
	workflows := map[string]string{"own-workflow.md": own}
	for _, name := range []string{"change-gate.yml", "preview.yml", "sharded.yml"} {
		workflows[name] = contentOf(t, "examples/workflows/"+name)
	}
	runsDrivers := regexp.MustCompile(`^(|plan|converge)$`)
	for name, text := range workflows {
		var workflow struct {
			Permissions map[string]string
			Jobs        map[string]struct {
				Environment any
				Permissions map[string]string
				Steps       []struct {
					Uses string
					With struct {
						Operation string
						Role      string `json:"role-to-assume"`
					}
				}
			}
		}
		if err := yaml.Unmarshal([]byte(text), &workflow); err != nil || len(workflow.Jobs) == 0 {
			t.Fatalf("%s: want jobs, got %v", name, err)
		}
		for id, job := range workflow.Jobs {
			if job.Permissions == nil {
				job.Permissions = workflow.Permissions
			}
			role := ""
			for _, step := range job.Steps {
				role += step.With.Role
				if !strings.HasPrefix(step.Uses, "gitopsctr/gitopsctr@") || !runsDrivers.MatchString(step.With.Operation) {
					continue
				}
				lacksVariables := strings.Contains(role, "vars.") && job.Environment == nil
				if role == "" || job.Permissions["id-token"] != "write" || lacksVariables {
					t.Errorf("%s: the job %s cannot log in: role %q, permissions %v, environment %v", name, id, role, job.Permissions, job.Environment)
				}
			}
		}
	}
}

func TestDependabotGroupsItsUpdates(t *testing.T) {
	t.Parallel()
	var config struct {
		Updates []struct {
			Ecosystem string `json:"package-ecosystem"`
			Schedule  struct{ Interval string }
			Groups    map[string]any
		}
	}
	if err := yaml.Unmarshal([]byte(contentOf(t, ".github/dependabot.yml")), &config); err != nil || len(config.Updates) == 0 {
		t.Fatalf("want updates, got %v", err)
	}
	for _, u := range config.Updates {
		if u.Schedule.Interval != "monthly" || len(u.Groups) != 1 {
			t.Errorf("%s: want one monthly group, got %+v", u.Ecosystem, u)
		}
	}
}

// Dependabot reads only the FROM lines, and expands no ARG.
func TestDependabotFindsEachImage(t *testing.T) {
	t.Parallel()
	dockerfile := contentOf(t, "Dockerfile")
	if hidden := regexp.MustCompile(`(?m)^ARG \w+=\S+[:@]\S+`).FindAllString(dockerfile, -1); hidden != nil {
		t.Errorf("want each image in a FROM line, got %q", hidden)
	}
}
