package manifests

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

// observedOnce returns a Unit whose observer times out after one answer. The commit "ours" has its manifests.
func observedOnce(t *testing.T) driver.Unit {
	t.Helper()
	u := observed(t, io.Discard)
	u.Spec = u.Spec.WithAt("/delivery/observer/timeoutSeconds", document.NewInt(0))
	u.DesiredRevision = "ours"
	return u
}

func observing(t *testing.T, answer string) *Driver {
	t.Helper()
	return New(Options{Env: newArgoCD(t, answer).login(t), Mask: driver.NewMasker()})
}

func TestVerdictOfTheObserver(t *testing.T) {
	t.Parallel()
	const (
		manual    = "source: {path: materialized/web}"
		automated = manual + ", syncPolicy: {automated: {}}"
		pruning   = manual + ", syncPolicy: {automated: {prune: true}}"
		synced    = "phase: Succeeded, syncResult: {revision: ours}"
		syncedOld = "phase: Succeeded, syncResult: {revision: old}"
		web       = "{kind: Deployment, namespace: shop, name: web, status: Synced}"
		unsynced  = "{kind: Deployment, namespace: shop, name: web, status: OutOfSync}"
		crashing  = "{kind: Deployment, namespace: shop, name: web, status: Synced, health: {status: Progressing, message: 0 of 1 available}}"
		scaler    = ", {kind: HorizontalPodAutoscaler, namespace: shop, name: web, status: Synced}"
		noMetrics = ", {kind: HorizontalPodAutoscaler, namespace: shop, name: web, status: Synced, health: {status: Degraded}}"
		stuck     = "{kind: Deployment, namespace: shop, name: web, status: Synced, health: {status: Degraded}}"
		leftover  = ", {kind: ConfigMap, namespace: shop, name: old, status: OutOfSync, requiresPruning: true}"
		hook      = "syncResult: {revision: ours, resources: [{kind: Job, name: migrate, hookType: PreSync, hookPhase: Failed, message: backoff}]}"
	)
	for name, c := range map[string]struct {
		spec, tool, at, sync, health, operation, objects, file string
		// fails and warns are parts of the error and of the warning. Either means drift too.
		fails, warns string
	}{
		"delivered":              {},
		"degraded":               {health: "Degraded", fails: "it is degraded"},
		"still at a bad release": {at: "old", health: "Degraded", operation: syncedOld, fails: "webhook"},
		"another path":           {spec: "source: {path: materialized/db}", fails: "tracks the path materialized/web"},
		"crashing pods":          {health: "Progressing", fails: "argocd app get shop/web"},
		"with their health":      {health: "Progressing", objects: crashing, fails: "unhealthy: Deployment shop/web (Progressing: 0 of 1 available)"},
		"an unsynced object":     {sync: "OutOfSync", objects: unsynced, fails: "out of sync: Deployment shop/web"},
		"no automatic sync":      {spec: manual, sync: "OutOfSync", health: "Missing", operation: " ", objects: unsynced, fails: "no automatic sync"},
		"a disabled one": {spec: manual + ", syncPolicy: {automated: {enabled: false}}", sync: "OutOfSync", operation: syncedOld,
			objects: unsynced, fails: "no automatic sync"},
		"a failed hook":        {operation: "phase: Failed, " + hook, fails: "failed hooks: Job migrate (PreSync: backoff)"},
		"a retried hook":       {operation: "phase: Running, " + hook, fails: "failed hooks: Job migrate"},
		"an earlier sync runs": {sync: "OutOfSync", operation: "phase: Running, syncResult: {revision: old}", fails: "argocd app terminate-op shop/web"},

		"an autoscaler may lack metrics": {health: "Degraded", objects: web + scaler, fails: "not within"},
		"it does":                        {health: "Degraded", objects: crashing + noMetrics, fails: "not within"},
		"another object is degraded too": {health: "Degraded", objects: stuck + noMetrics, fails: "it is degraded"},
		"its sync has failed":            {health: "Degraded", operation: "phase: Failed, " + hook, objects: web + scaler, fails: "has failed"},
		"it has metrics":                 {objects: web + scaler},

		"not pruned":             {spec: automated, sync: "OutOfSync", objects: web + leftover, warns: "ConfigMap shop/old"},
		"only a removal":         {spec: automated, sync: "OutOfSync", operation: syncedOld, objects: web + leftover, warns: "ConfigMap shop/old"},
		"kept by an annotation":  {sync: "OutOfSync", objects: web + leftover, warns: "compare-options: IgnoreExtraneous"},
		"kept and ignored":       {objects: web + leftover},
		"about to be pruned":     {sync: "OutOfSync", operation: syncedOld, objects: web + leftover, fails: "not pruned: ConfigMap shop/old"},
		"not pruned, nor synced": {spec: automated, sync: "OutOfSync", objects: unsynced + leftover, fails: "out of sync: Deployment shop/web"},
		"not pruned, nor ready":  {spec: automated, sync: "OutOfSync", health: "Progressing", objects: web + leftover, fails: "health Progressing"},
		"not pruned, and failed": {spec: automated, sync: "OutOfSync", operation: "phase: Failed, " + hook, objects: web + leftover, fails: "has failed"},

		"a subdirectory":        {file: "app/web.yaml", fails: "directory.recurse"},
		"read recursively":      {file: "app/web.yaml", spec: "source: {path: materialized/web, directory: {recurse: true}}"},
		"read by kustomize":     {file: "app/web.yaml", tool: "Kustomize"},
		"read by its own path":  {file: "app/web.yaml", spec: "source: {path: materialized/web/app}"},
		"read by a second path": {file: "app/web.yaml", spec: "sources: [{path: materialized/web}, {path: materialized/web/app}]"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			answer, err := yaml.YAMLToJSON(fmt.Appendf(nil,
				"spec: {%s}\nstatus: {sourceType: %s, sync: {status: %s, revision: %s}, health: {status: %s}, operationState: {%s}, resources: [%s]}",
				cmp.Or(c.spec, pruning), cmp.Or(c.tool, "Directory"), cmp.Or(c.sync, "Synced"), cmp.Or(c.at, "ours"), cmp.Or(c.health, "Healthy"),
				cmp.Or(c.operation, synced), cmp.Or(c.objects, web)))
			check(t, err)
			d, u := observing(t, "200 "+string(answer)), observedOnce(t)
			u.Payload = map[string][]byte{cmp.Or(c.file, "web.yaml"): nil}
			result, err := d.Reconcile(t.Context(), u)
			if (err != nil) != (c.fails != "") || !strings.Contains(fmt.Sprint(err), c.fails) {
				t.Errorf("want the error %q, got %v", c.fails, err)
			}
			for _, advice := range []string{"tracks the path", "terminate-op", "no automatic sync"} {
				if strings.Contains(fmt.Sprint(err), advice) && !strings.Contains(c.fails, advice) {
					t.Errorf("wrong advice: %v", err)
				}
			}
			if got := strings.Join(result.Warnings, "\n"); (got != "") != (c.warns != "") || !strings.Contains(got, c.warns) {
				t.Errorf("want the warning %q, got %q", c.warns, got)
			}
			drift, err := d.Verify(t.Context(), u)
			check(t, err)
			if want := c.fails+c.warns != ""; drift.Drifted != want || !strings.Contains(drift.Text, c.warns) {
				t.Errorf("want drift: %t, got %+v", want, drift)
			}
		})
	}
}

// An announcement is a Journal that only notes BeginChange.
type announcement struct {
	driver.Journal
	begun bool
}

func (a *announcement) BeginChange(context.Context, driver.Change) error {
	a.begun = true
	return nil
}

func TestObserverRecordsAnAttemptForNewManifests(t *testing.T) {
	t.Parallel()
	for deployed, want := range map[string]bool{"": true, "old": true, "ours": false} {
		u, journal := observedOnce(t), &announcement{}
		u.Journal = journal
		if deployed != "" {
			u.Previous.Result = document.From(unitspec.Result{Observed: &unitspec.Observed{DesiredRevision: deployed}})
		}
		// The manifests are live even if the observer cannot log in.
		_, err := New(Options{Env: []string{"ARGOCD_CONFIG_DIR=" + t.TempDir()}}).Reconcile(t.Context(), u)
		if err == nil || journal.begun != want {
			t.Errorf("after %q: want a failure with an attempt: %t, got %v and %t", deployed, want, err, journal.begun)
		}
	}
}

func TestTeardownWaitsUntilTheApplicationIsKnownToBeGone(t *testing.T) {
	t.Parallel()
	for answer, want := range map[string]string{`403 {"message": "permission denied"}`: "access: kubernetes", healthy("ours"): "delete the Application"} {
		if _, err := observing(t, answer).Destroy(t.Context(), observedOnce(t)); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("want an error with %q, got %v", want, err)
		}
	}
}
