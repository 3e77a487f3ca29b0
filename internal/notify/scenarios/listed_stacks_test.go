package scenarios

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/enginetest"
	"github.com/gitopsctr/gitopsctr/internal/forge/forgetest"
)

func TestPullRequestThatEditsTheListOfStacks(t *testing.T) {
	const listing = `write dev apiVersion: gitopsctr.io/v1\nkind: Environment\nmetadata: {name: dev}\nspec:\n  stacks:\n    - orders\n`
	t.Setenv("PATH", "")
	r := &repository{World: enginetest.New(t), forge: forgetest.New(t), runOf: map[int]int{}, environment: "dev"}
	for _, name := range []string{"orders", "billing"} {
		r.Do(strings.ReplaceAll("stack dev/NAME; remove dev/NAME; copy template deployment/stack-templates/NAME.yaml; "+
			"set deployment/stack-templates/NAME.yaml metadata.name NAME", "NAME", name))
	}
	r.Do(listing + "; deploy dev; " + listing + `    - billing\n`)
	r.do("propose")
	if want := "::notice file=deployment/environments/dev/environment.yaml,line=7,title=billing/api and billing/web"; !strings.Contains(r.Stdout, want) {
		t.Errorf("want the annotation %q, got:\n%s", want, r.Stdout)
	}
	r.do("shows 1 /deployment/environments/dev/environment.yaml#L7)")
	r.do("accept")
	r.do("job")

	r.Do(listing)
	r.do("propose")
	r.do("says 2 2 removed Units stay deployed")
	r.do("shows 2 delete stack --environment dev --name billing")
}
