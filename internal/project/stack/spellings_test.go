package stack

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

func TestNumbersAsText(t *testing.T) {
	t.Parallel()
	const (
		version = "{name: v, type: number}"
		inputs  = `inputs: {A: "${{ parameters.v }}", B: "v${{ parameters.v }}"}`
		desired = "structuralProjection: {units: {app: {spec: {inputs: {A: 1.1, B: v1.1}}}}}"
		written = `inputs: {A: "1.10", B: v1.10}`
		plain   = `inputs: {A: 1.1, B: v1.1}`
	)
	for name, test := range map[string]struct {
		service
		want string
	}{
		"from the Environment": {service{version, inputs, "v: 1.10", ""}, written},
		"other places get the number": {service{version, `a: "${{ parameters.v }}", b: "v${{ parameters.v }}"`, "v: 1.10", ""},
			`{a: 1.1, b: v1.1}`},
		"through a default": {service{version + `, {name: tag, type: string, default: "v${{ parameters.v }}"}`,
			`inputs: {A: "${{ parameters.tag }}-x"}`, "v: 1.10", ""}, `inputs: {A: v1.10-x}`},
		"in an object": {service{"{name: all, type: object}", `inputs: "${{ parameters.all }}"`, "", "parameters: {all: {A: 1.10, B: 2}}"},
			`inputs: {A: "1.10", B: 2}`},
		"a desired value stays":          {service{version, inputs, "v: 1.10", desired}, plain},
		"an edited value does not":       {service{version, inputs, "v: 1.20", desired}, `inputs: {A: "1.20", B: v1.20}`},
		"a recorded spelling":            {service{version, inputs, "", "parameters: {v: 1.1}, spellings: {/parameters/v: '1.10'}"}, written},
		"the spelling of another number": {service{version, inputs, "", "parameters: {v: 1.1}, spellings: {/parameters/v: '1.20', /x: y}"}, plain},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			units, err := test.expansion(t).Expand()
			if err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(encoded(t, decoded(t, test.want)), encoded(t, units[0].Spec)); diff != "" {
				t.Errorf("spec (-want +got):\n%s", diff)
			}
		})
	}
}

func TestRecordedSpellings(t *testing.T) {
	t.Parallel()
	const (
		version  = "{name: v, type: number, default: 1.10}"
		input    = `inputs: {A: "${{ parameters.v }}"}`
		desired  = "structuralProjection: {units: {app: {spec: {inputs: {A: 1.1}}}}}"
		stored   = "parameters: [{default: 1.1}]"
		recorded = `{"/parameters/0/default":"1.10"}`
	)
	for name, test := range map[string]struct {
		service
		current, want string
	}{
		"a new number, for later Stacks":      {service{version, input, "v: 2", ""}, "", recorded},
		"a template without text values":      {service{version, `a: "${{ parameters.v }}"`, "", ""}, "", "null"},
		"an upgrade alone":                    {service{version, input, "", desired}, stored, "null"},
		"a stored number that a new Unit has": {service{version, input, "", ""}, stored, recorded},
		"a record outlasts its last use":      {service{version, input, "v: 2", ""}, stored + ", spellings: " + recorded, recorded},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := test.expansion(t)
			units, err := e.Expand()
			if err != nil {
				t.Fatal(err)
			}
			spec := e.Template.RecordSpellings(e.Template.Content(), decoded(t, "{"+test.current+"}"), units)
			if got := string(document.CanonicalJSON(spec.Get(spellingsKey))); got != test.want {
				t.Errorf("want %s, got %s", test.want, got)
			}
		})
	}
}

func TestAnotherSpellingIsAnotherContext(t *testing.T) {
	t.Parallel()
	context := func(policy, version string) Context {
		return Context{ProjectFile: "gitopsctr.yaml", ProjectBytes: []byte("spec: {}"), EnvironmentFile: "environment.yaml",
			EnvironmentBytes: []byte("spec: {policy: {destroy: " + policy + "}, parameters: {v: " + version + "}}")}
	}
	stored := context("approve", "1.10")
	if !context("allow", "1.10").ExpandsLike(stored) {
		t.Error("want the same context after a change of policy")
	}
	if context("approve", "1.1").ExpandsLike(stored) {
		t.Error("want another context after 1.10 became 1.1")
	}
}
