package stage

import (
	"fmt"
	"strings"
	"testing"
)

func TestNextStage(t *testing.T) {
	t.Parallel()
	type states = map[string]State
	for name, c := range map[string]struct {
		first       int
		states      states
		want, asked string
	}{
		"all are up to date":                    {0, nil, "", "dev eu us prod"},
		"the first with work starts":            {0, states{"dev": Pending, "prod": Pending}, "start 0 dev", "dev"},
		"stages without work are skipped":       {0, states{"prod": Pending}, "start 2 prod", "dev eu us prod"},
		"earlier stages are not searched":       {1, states{"dev": Pending, "us": Pending}, "start 1 us", "eu us"},
		"environments start together":           {0, states{"eu": Pending, "us": Pending}, "start 1 eu, start 1 us", "dev eu us"},
		"a hold ends the search":                {0, states{"dev": Held, "prod": Pending}, "decline dev", "dev"},
		"a refusal ends the search":             {0, states{"eu": Refused, "prod": Pending}, "decline eu", "dev eu us"},
		"a hold does not stop its own stage":    {0, states{"eu": Held, "us": Pending}, "start 1 us", "dev eu us"},
		"held services are passed":              {0, states{"dev": ServicesHeld, "prod": Pending}, "start 2 prod", "dev eu us prod"},
		"the first held services are reported":  {0, states{"dev": ServicesHeld, "prod": ServicesHeld}, "decline dev", "dev eu us prod"},
		"a refusal outranks held services":      {0, states{"dev": ServicesHeld, "eu": Refused, "us": ServicesHeld}, "decline eu", "dev eu us"},
		"there is no stage after the final one": {3, states{"prod": Pending}, "", ""},
	} {
		var asked, results []string
		next := ParseSequence("dev eu,us prod").next(c.first, func(_ int, environment string) Work {
			asked = append(asked, environment)
			return Work{Environment: environment, State: c.states[environment]}
		})
		for _, work := range next.Pending {
			results = append(results, fmt.Sprintf("start %d %s", next.Index, work.Environment))
		}
		if next.Declined != nil {
			results = append(results, "decline "+next.Declined.Environment)
		}
		if got := strings.Join(results, ", "); got != c.want {
			t.Errorf("%s: want %q, got %q", name, c.want, got)
		}
		if got := strings.Join(asked, " "); got != c.asked {
			t.Errorf("%s: want plans of %q, got %q", name, c.asked, got)
		}
	}
}

func TestEarlierStagesOfAJob(t *testing.T) {
	t.Parallel()
	s := ParseSequence("shared dev shared,qa prod")
	for _, c := range []struct{ environment, job, want string }{
		{"shared", "stage-1", ""},
		{"shared", "stage-3", "dev"},
		{"dev", "stage-4", "shared"},
		{"prod", "deploy-prod", "shared dev qa"},
		{"unknown", "stage-2", ""},
	} {
		if got := strings.Join(s.Before(s.IndexOfJob(c.environment, c.job), c.environment), " "); got != c.want {
			t.Errorf("%s in %s: want %q, got %q", c.environment, c.job, c.want, got)
		}
	}
}
