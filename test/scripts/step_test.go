package scripts

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"
	"go.yaml.in/yaml/v3"
)

// stepExpression matches the expressions that cmdStep evaluates.
var stepExpression = regexp.MustCompile(`^\$\{\{ (?:inputs|matrix)\.([\w-]+)(?: && '(\w+)')? }}$`)

// cmdStep runs the step of a page's workflow that uses the Action, as the runner starts it: its inputs are variables, and its summary
// is empty. Further arguments select an environment of the job's matrix, an event, and the inputs of a manual run.
func cmdStep(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) == 0 {
		ts.Fatalf("usage: [!] step PAGE [ENVIRONMENT] [on=EVENT] [INPUT=VALUE|INPUT=@FILE...]")
	}
	events, with := stepOf(ts, args[0])
	values := map[string]string{}
	for _, arg := range args[1:] {
		switch name, value, isPair := strings.Cut(arg, "="); {
		case !isPair:
			values["environment"] = arg
		case name == "on" && hasKeys(events, value):
			ts.Setenv("GITHUB_EVENT_NAME", value)
			ts.Setenv("GITHUB_EVENT_PATH", "")
		case !hasKeys(events, "workflow_dispatch", "inputs", name):
			ts.Fatalf("the workflow of %s does not take %s", args[0], arg)
		case strings.HasPrefix(value, "@"):
			values[name], _, _ = strings.Cut(ts.ReadFile(value[1:]), "\n")
		default:
			values[name] = value
		}
	}
	for name, value := range with {
		if m := stepExpression.FindStringSubmatch(value); m != nil {
			if value = values[m[1]]; value != "" && m[2] != "" {
				value = m[2]
			}
		}
		ts.Setenv("INPUT_"+strings.ToUpper(name), value)
	}
	if summary := ts.Getenv("GITHUB_STEP_SUMMARY"); summary != "" {
		ts.Check(os.WriteFile(summary, nil, 0o644))
	}
	if err := ts.Exec("gitopsctr", "action"); (err != nil) != neg {
		ts.Fatalf("want the step to fail: %t, got the error %v", neg, err)
	}
}

// stepOf returns the events of a page's first workflow that uses the Action, and the inputs of that step.
func stepOf(ts *testscript.TestScript, page string) (events any, with map[string]string) {
	text := ts.ReadFile(filepath.Join(ts.Getenv("PROJECT"), filepath.FromSlash(page)))
	for _, m := range fenced.FindAllStringSubmatch(text, -1) {
		var workflow struct {
			On   any
			Jobs map[string]struct {
				Steps []struct {
					Uses string
					With map[string]string
				}
			}
		}
		if m[2] != "yaml" || yaml.Unmarshal([]byte(m[3]), &workflow) != nil {
			continue
		}
		for _, job := range workflow.Jobs {
			for _, step := range job.Steps {
				if strings.HasPrefix(step.Uses, "gitopsctr/gitopsctr") {
					return workflow.On, step.With
				}
			}
		}
	}
	ts.Fatalf("%s has no workflow with a step that uses the Action", page)
	return nil, nil
}

// hasKeys reports whether decoded YAML has a path of keys.
func hasKeys(value any, keys ...string) bool {
	for _, key := range keys {
		object, _ := value.(map[string]any)
		next, found := object[key]
		if !found {
			return false
		}
		value = next
	}
	return true
}
