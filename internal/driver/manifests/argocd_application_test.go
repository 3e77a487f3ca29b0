package manifests

import (
	"context"
	"io"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/driver/drivertest"
)

func TestApplicationProgress(t *testing.T) {
	t.Parallel()
	const (
		own     = "spec: {source: {path: materialized/web}}\n"
		several = "spec: {sources: [{chart: cache}, {ref: values}, {path: ./materialized/web/}]}\n"
		good    = "sync: {status: Synced, revision: ours}, health: {status: Healthy}"
		behind  = "sync: {status: OutOfSync, revision: ours}, health: {status: Degraded}"
	)
	last := func(phase, revision string) string {
		return ", operationState: {phase: " + phase + ", message: hook, syncResult: {revision: " + revision + "}, finishedAt: '2025-01-01T10:00:05Z'}"
	}
	for _, tc := range []struct {
		name, head, status string
		want               progress
		state              string
	}{
		{"finished sync", own, good + last("Succeeded", "ours"), delivered, ""},
		{"no sync was needed", own, good + last("Succeeded", "old"), delivered, ""},
		{"requested sync", own + "operation: {sync: {}}\n", good + last("Failed", "ours"), pending, ""},
		{"running hook", own, good + last("Running", "ours"), pending, "sync operation Running: hook"},
		{"terminating sync", own, good + last("Terminating", "ours"), pending, ""},
		{"failed hook", own, good + last("Failed", "ours"), syncFailed, "sync operation Failed: hook"},
		{"failed hook at an equal commit", own, good + last("Failed", "ours-earlier"), syncFailed, ""},
		{"failed sync of other manifests", own, good + last("Failed", "old"), delivered, ""},
		{"failed dry run", own, good + ", operationState: {phase: Failed, operation: {sync: {dryRun: true, revision: ours}}}", delivered, ""},
		{"error without a result", own, behind + ", operationState: {phase: Error, operation: {sync: {revision: ours}}}", syncFailed, ""},
		{"a later commit is synced again", own, behind + last("Failed", "ours-earlier"), pending, ""},
		{"the fix is not synced yet", own, behind + last("Succeeded", "old"), pending, ""},
		{"health from before the sync", own, behind + last("Succeeded", "ours") + ", reconciledAt: '2025-01-01T10:00:00Z'", pending, ""},
		{"degraded after the sync", own, behind + last("Succeeded", "ours") + ", reconciledAt: '2025-01-01T10:00:05Z'", degraded, ""},

		{"another Unit", "spec: {source: {path: materialized/web-admin}}\n", good, pending, `["materialized/web-admin"], not materialized/web`},
		{"another Unit's kustomization", "spec: {source: {path: materialized/db}}\n", good + ", sourceType: Kustomize", pending, ""},
		{"parent directory", "spec: {source: {path: materialized}}\n", good, pending, ""},
		{"parent directory, recursively", "spec: {source: {path: ., directory: {recurse: true}}}\n", good, delivered, ""},
		{"directory of the payload", "spec: {source: {path: materialized/web/prod}}\n", good, delivered, ""},
		{"kustomization beside the payload", "spec: {source: {path: apps}}\n", good + ", sourceType: Kustomize", delivered, ""},
		{"status of the previous path", own,
			"sync: {status: Synced, revision: ours, comparedTo: {source: {path: materialized/db}}}, health: {status: Healthy}", pending, ""},

		{"several sources", several, "sync: {status: Synced, revisions: [1.0.0, x, ours]}, health: {status: Healthy}", delivered, "at revision ours"},
		{"another source has the revision", several, "sync: {status: Synced, revisions: [1.0.0, ours, old]}, health: {status: Healthy}", pending, ""},
		{"new source", several, "sync: {status: Synced, revisions: [ours]}, health: {status: Healthy}", pending, ""},
		{"failed sync of several sources", several, "sync: {status: Synced, revisions: [1.0.0, x, ours]}, health: {status: Healthy}, " +
			"operationState: {phase: Failed, syncResult: {revisions: [1.0.0, x, ours]}}", syncFailed, ""},
	} {
		text, err := yaml.YAMLToJSON([]byte(tc.head + "status: {" + tc.status + "}"))
		check(t, err)
		a, err := parseApplication(text)
		check(t, err)
		u := observed(t, io.Discard)
		drivertest.Wire(&u, drivertest.Stubs{SameAt: func(_ context.Context, revision string) (bool, error) {
			return strings.HasPrefix(revision, "ours"), nil
		}})
		got, err := a.progress(t.Context(), u)
		check(t, err)
		if got != tc.want || !strings.Contains(a.state(u), tc.state) {
			t.Errorf("%s: want %d and %q, got %d and %q", tc.name, tc.want, tc.state, got, a.state(u))
		}
	}
}
