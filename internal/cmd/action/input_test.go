package action

import (
	"errors"
	"maps"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/deploy/planreview"
	"github.com/gitopsctr/gitopsctr/internal/engine/changegate"
)

// Every operation either uses or refuses each strict input.
func TestSelectingInputsAreNeverIgnored(t *testing.T) {
	t.Parallel()
	needed := map[params.Operation]map[string]string{
		params.Prepare: {"environment": "dev"}, params.Apply: {"environment": "dev", "files": "f"}, params.Converge: {"environment": "dev"},
		params.Reconcile: {"environment": "dev", "unit": "u"}, params.Promote: {"from-environment": "a", "to-environment": "dev", "files": "f"},
		params.Rollback: {"environment": "dev", "rollback-revision": "r", "reason": "r"}, params.Plan: {"environment": "dev"},
		params.Verify: {"environment": "dev"}, params.Comment: {"environment": "dev", "plan-json": "p"}, params.LiftHold: {"environment": "dev"},
		params.Hold: {"environment": "dev", "reason": "r"},
	}
	values := map[string]string{"dry": "true", "keep-resources": "true", "cancel": "true", "torn-down-by-hand": "true", "confirm-stopped": "true", "require-proven-source": "true", "confirm-dealt-with": "true", "kind": "unit", "plan": "true", "authored": "true", "with-dependencies": "false", "max-steps": "3", "fail-on-repeat": "true",
		"converge": "false", "documents-only": "true", "shards": "2", "fail-on": "waiting"}
	values["reviewed"] = filepath.Join(t.TempDir(), "plan.json")
	if err := planreview.WriteFile("", values["reviewed"], "", "dev", nil); err != nil {
		t.Fatal(err)
	}
	needed[params.Delete] = map[string]string{"environment": "dev", "name": "n", "uid": "u"}
	needed[params.Recover] = map[string]string{"environment": "dev", "unit": "u"}
	needed[params.UnlockState] = map[string]string{"environment": "dev", "unit": "u", "id": "1"}
	needed[params.PushUnsavedState] = needed[params.Reconcile]
	for _, op := range params.Operations {
		for _, in := range params.Inputs {
			if !in.Strict {
				continue
			}
			set := map[string]string{"operation": string(op)}
			maps.Copy(set, needed[op])
			if op == params.Reconcile && in.Name == "services" { // it takes the place of the Unit
				delete(set, "unit")
			}
			set[in.Name] = "x"
			if value, ok := values[in.Name]; ok {
				set[in.Name] = value
			}
			switch {
			case in.Name == "authored" && in.InputOf(op):
				delete(set, "files")
			case op == params.Converge && in.Name == "partition":
				set["files"] = "f"
			case in.Name == "units" && in.InputOf(op):
				delete(set, "unit")
			case op == params.Promote && in.Name == "plan-out":
				set["plan"] = "true"
			}
			job, err := parse(set, Event{Name: "push", SHA: "abc", Candidate: changegate.CandidateCheck{Head: "h", Base: "b"}})
			var usage *params.InputError
			switch refused := errors.As(err, &usage) && usage.Input == in.Name; {
			case op == params.Prepare && (in.Name == "unit" || in.Name == "units"):
				if err != nil || len(job.Warnings) != 1 {
					t.Errorf("%s with %s: error %v and warnings %q, want one warning", op, in.Name, err, job.Warnings)
				}
			case params.Named(in.Name).InputOf(op) && err != nil:
				t.Errorf("%s with %s: %v", op, in.Name, err)
			case !params.Named(in.Name).InputOf(op) && !refused:
				t.Errorf("%s with %s: error %v, want it refused", op, in.Name, err)
			}
		}
	}
	for _, tt := range []struct {
		inputs map[string]string
		want   string
	}{
		{map[string]string{"operation": "reconcile", "environment": "dev", "unit": "a", "units": "b"}, `input "units" names more than one Unit, and reconcile runs one; use converge for several`},
		{map[string]string{"operation": "apply", "environment": "dev", "files": "f", "authored": "true"}, `input "authored" cannot be used together with files`},
		{map[string]string{"environment": "dev", "partition": "p"}, `input "authored" must be set if partition is set without files`},
		{map[string]string{"operation": "promote", "from-environment": "a", "to-environment": "b", "files": "f", "source-revision": "r", "source-desired-revision": "r"}, `input "source-revision" cannot be used together with source-desired-revision`},
		{map[string]string{"operation": "verify", "environment": "dev", "fail-on": "destroy"}, `input "fail-on" has the element "destroy", which the operation verify does not use; it is for plan`},
		{map[string]string{"environment": "dev", "fail-on": "unplanned"}, `which the operation converge does not use`},
		{map[string]string{"operation": "converge", "environment": "dev", "source-revision": "r", "authored": "false"}, `input "source-revision" requires authored or files`},
		{map[string]string{"environment": "dev", "require-source-ref": "main"}, `test github.ref`},
	} {
		if _, err := parse(tt.inputs, Event{Name: "push", SHA: "abc"}); err == nil || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%v: error %v, want %s", tt.inputs, err, tt.want)
		}
	}
}
