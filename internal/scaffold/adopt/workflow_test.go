package adopt

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"sigs.k8s.io/yaml"
)

func TestWorkflowOfEnvironmentsThatReadEachOther(t *testing.T) {
	reading := func(environment string, producer *instance) *instance {
		return &instance{environment: environment, dependencies: []*dependency{{producer: producer}}}
	}
	dns := &instance{environment: "shared"}
	app := reading("prod", dns)
	p := Proposal{Stages: stages([]*instance{dns, app, {environment: "dev"}, reading("dev", dns), reading("shared", app)})}
	var workflow struct {
		Jobs map[string]struct {
			Needs    string
			Strategy struct {
				Matrix struct{ Environment []string }
			}
		}
	}
	if err := yaml.Unmarshal([]byte(p.Workflow("main")), &workflow); err != nil {
		t.Fatal(err)
	}
	delete(workflow.Jobs, "plan")
	after := map[string][]string{}
	for _, job := range workflow.Jobs {
		after[job.Needs] = job.Strategy.Matrix.Environment
	}
	if diff := cmp.Diff(map[string][]string{"": {"shared"}, "deliver": {"dev", "prod"}, "deliver-2": {"shared"}}, after); diff != "" {
		t.Errorf("environments by preceding job (-want +got):\n%s", diff)
	}
}
