package action

import (
	"reflect"
	"strings"
	"testing"
)

func TestPromoteTakesEnvironmentAsItsTarget(t *testing.T) {
	t.Parallel()
	promote := func(environment, target string) (Job, error) {
		return parse(map[string]string{"operation": "promote", "environment": environment, "to-environment": target}, Event{Name: "workflow_dispatch"})
	}
	want, err := promote("", "prod")
	if err != nil || len(want.Requests) == 0 {
		t.Fatalf("want a request, got %+v, %v", want, err)
	}
	for _, target := range []string{"", "prod"} {
		if got, err := promote("prod", target); err != nil || !reflect.DeepEqual(want, got) {
			t.Errorf("to-environment %q: want %+v, got %+v, %v", target, want, got, err)
		}
	}
	if _, err := promote("dev", "prod"); err == nil || !strings.Contains(err.Error(), "differs from to-environment") {
		t.Errorf("want two targets to be refused, got %v", err)
	}
}
