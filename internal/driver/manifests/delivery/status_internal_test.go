package delivery

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/rollout"
)

// inState returns a live object, or nil for the kind "". Its metadata has generation 2.
func inState(t *testing.T, kind, metadata, fields string) *unstructured.Unstructured {
	if kind == "" {
		return nil
	}
	apiVersion := map[string]string{"Job": "batch/v1", "Deployment": "apps/v1", "Pod": "v1", "Thing": "example.test/v1"}[kind]
	return kubetest.Parse(t, "{apiVersion: "+apiVersion+", kind: "+kind+", metadata: {name: a, generation: 2, "+metadata+"}, "+fields+"}")[0].Content
}

func TestConditions(t *testing.T) {
	t.Parallel()
	const (
		isReady   = "status: {conditions: [{type: Other, status: 'False'}, {type: Ready, status: 'True'}]}"
		available = "status: {observedGeneration: 2, conditions: [{type: Available, status: 'True'}]}"
	)
	for name, c := range map[string]struct {
		kind, metadata, fields, condition string
		want                              bool
	}{
		"a missing object":          {condition: "Current"},
		"a true condition":          {"Thing", "", isReady, "ready", true},
		"another value":             {"Thing", "", isReady, "Ready=False", false},
		"a terminating object":      {"Thing", "deletionTimestamp: '2026-01-01T00:00:00Z'", isReady, "Ready", false},
		"an outdated condition":     {"Thing", "", "status: {conditions: [{type: Ready, status: 'True', observedGeneration: 1}]}", "Ready", false},
		"an outdated status":        {"Thing", "", "status: {observedGeneration: 1, conditions: [{type: Ready, status: 'True'}]}", "Ready", false},
		"current without a status":  {"Thing", "", "", "Current", true},
		"a running Job":             {"Job", "", "status: {active: 1, startTime: '2026-01-01T00:00:00Z'}", "Current", false},
		"only old pods":             {"Deployment", "", "spec: {replicas: 1}, " + available, "Available", false},
		"old pods of a paused one":  {"Deployment", "", "spec: {replicas: 1, paused: true}, " + available, "Available", true},
		"a status that is unusable": {"Thing", "", "status: {observedGeneration: x}", "Current", false},
	} {
		if got := (condition{Condition: c.condition}).met(inState(t, c.kind, c.metadata, c.fields)); got != c.want {
			t.Errorf("%s: want %t, got %t", name, c.want, got)
		}
	}
}

func TestFailuresAndDescriptions(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		kind, fields string
		failed       bool
		described    string
	}{
		{"", "", false, "it does not exist"},
		{"Pod", "status: {phase: Failed}", true, "completed"},
		{"Pod", "status: {phase: Pending, conditions: [{type: PodScheduled, status: 'False', reason: Unschedulable}]}", false, "PodScheduled is False (Unschedulable)"},
		{"Job", "status: {conditions: [{type: Failed, status: 'True'}]}", true, "Job Failed. failed: 0/1"},
		{"Thing", "status: {observedGeneration: x}", false, "it reports no status"},
	} {
		live := inState(t, c.kind, "", c.fields)
		got := describe(live)
		if rollout.HasFailed(live) != c.failed || !strings.Contains(got, c.described) || strings.Contains(got, "()") {
			t.Errorf("%s %s: want failed %t and %q, got %t and %q", c.kind, c.fields, c.failed, c.described, rollout.HasFailed(live), got)
		}
	}
}

func TestLongListsAreAbridged(t *testing.T) {
	t.Parallel()
	if got := abridge(make([]string, 23)); !strings.HasSuffix(got, " and 3 more") {
		t.Errorf("got %q", got)
	}
}
