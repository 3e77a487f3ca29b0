package helm

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/kubetest"
)

const (
	undoing  = "rollbackOnFailure: true"
	adopting = undoing + ", takeOwnership: true"
	// The parts of a report that show the outcome of an undo.
	isUndone, notUndone = "undone: true", "undone: false"
	originalError       = "error: helm upgrade: "
)

// The server refuses these hooks in a world that refusesHooks. An upgrade with failsLate has made all its changes when it fails.
var (
	failsEarly   = hookOf("ServiceAccount", "broken", "pre-upgrade", "")
	failsLate    = hookOf("ServiceAccount", "broken", "post-upgrade", "")
	refusesHooks = failing("apply ServiceAccount shop/broken", kubetest.ErrInvalid)
	dataClaim    = manifestOf(claimKind, "name: data", "")
)

func deployingOrUndoing(ctx context.Context, d *Driver, u driver.Unit) (string, error) {
	_, err := d.Reconcile(ctx, u)
	return fmt.Sprint("undone: ", errors.Is(err, driver.ErrUndone)), err
}

// failedWith deploys a chart whose hook fails.
func failedWith(chart, fields string) func(*world) {
	return func(w *world) {
		u := unitOf(w.t, chart, fields)
		w.givePast(&u)
		_, err := w.driver().Reconcile(w.t.Context(), u)
		wantError(w.t, err, "malformed")
	}
}

func TestUndo(t *testing.T) {
	first := given(refusesHooks, deployed(aOne, ""))
	next := aTwo + bOne + failsLate
	restored := []string{originalError, "malformed", "rolled back to revision 1", isUndone, "live: a map[x:one]", "!live: b"}
	stays := func(parts ...string) []string { return append(parts, "error:", notUndone, "live: a map[x:two]") }
	hooks := hookOf("ServiceAccount", "migrate", "pre-upgrade", "") + hookOf("ServiceAccount", "revert", "pre-rollback", "")
	setting := func(x string) string {
		return manifestOf("ConfigMap", "name: b, annotations: {helm.sh/hook: 'pre-install,pre-upgrade'}", "data: {x: "+x+"}")
	}
	upgradedMeanwhile := func(w *world) {
		w.On("apply ServiceAccount shop/broken", func() error {
			o, err := w.driver().connect(w.t.Context(), unitOf(w.t, "", ""), &redactor{})
			if err != nil {
				return err
			}
			return o.helm.Config.Releases.Create(revisionOf(3, "deployed", aTwo))
		})
	}
	runScenarios(t, deployingOrUndoing, map[string]scenario{
		"a failed upgrade":       {given: first, chart: next, fields: undoing, want: append(restored, "revisions: superseded failed deployed.", "!WARN")},
		"a release from Helm 3":  {given: then(first, clientSide, failing("create ServiceAccount", kubetest.ErrInvalid)), chart: next, fields: undoing, want: append(restored, "wrote: patch ConfigMap")},
		"a removed object":       {given: given(refusesHooks, deployed(aOne+bOne, "")), chart: aTwo + failsLate, fields: undoing, want: []string{originalError, isUndone, "live: b"}},
		"after a failed upgrade": {given: then(first, failedWith(aTwo+failsLate, "")), chart: aTwo + failsLate, fields: undoing, want: restored},
		"after an undo":          {given: then(first, failedWith(next, undoing)), chart: next, fields: undoing, want: []string{originalError, "rolled back to revision 3", "live: a map[x:one]"}},
		"a fix after an undo":    {given: then(first, failedWith(next, undoing)), chart: aTwo, fields: undoing, want: []string{"live: a map[x:two]", "!WARN"}},
		"a revert after an undo": {given: then(first, failedWith(next, undoing)), chart: aOne, fields: undoing, want: []string{"revision 3 of the release shop/web is up to date", "!wrote:"}},
		"a failed takeover": {given: given(refusesHooks, installedByHand(aOne, "")), chart: next, fields: undoing,
			want: append(restored, "revisions: superseded() failed deployed().")},
		"a failed takeover from another environment": {given: given(refusesHooks, deployedBy("prod/old", aOne, "")), chart: next, fields: adopting,
			want: append(restored, "revisions: superseded(old) failed deployed(old).")},

		"the hooks of the restored chart": {given: given(refusesHooks, deployed(aOne+hooks, "")), chart: next, fields: undoing,
			want: append(restored, "wrote: apply ServiceAccount shop/revert", "!shop/migrate")},
		"a setting that is a hook": {given: given(refusesHooks, deployed(setting("one"), "")), chart: setting("two") + failsLate, fields: undoing,
			want: []string{originalError, isUndone, "live: b map[x:one]"}},
		"a failed rollback hook": {given: given(refusesHooks, deployed(aOne+hookOf("ServiceAccount", "broken", "pre-rollback", ""), "")), chart: next, fields: undoing,
			want: stays(originalError, "WARN    the rollback to revision 1 has failed too: helm rollback: ")},

		"without the field":    {given: first, chart: next, want: stays("revisions: deployed failed.", "!WARN")},
		"a first installation": {given: given(refusesHooks), chart: aTwo + hookOf("ServiceAccount", "broken", "post-install", ""), fields: undoing, want: stays("revisions: failed.", "!WARN")},
		"an operator's rollback by an upgrade": {given: first, chart: next, fields: undoing, unit: with(rolledBack),
			want: stays("revisions: deployed failed.", "!WARN")},
		"a blocked plan":           {given: first, chart: next, fields: undoing, unit: with(blocked), want: []string{"error: blocked", "revisions: deployed.", "!WARN"}},
		"another program's change": {given: given(upgradedMeanwhile, refusesHooks, deployed(aOne, "")), chart: next, fields: undoing, want: stays("another program has changed the release")},
	})
}

func TestUndoLosesNoData(t *testing.T) {
	first := given(refusesHooks, deployed(aOne, ""))
	withClaim := given(refusesHooks, deployed(aOne+dataClaim, ""))
	spares := func(address, reason string) []string {
		return []string{originalError, isUndone, "live: a map[x:one]", "!wrote: delete " + address, address + " stays as the failed upgrade left it, because " + reason}
	}
	refuses := func(reason string) []string {
		return []string{originalError, notUndone, "live: a map[x:two]", "WARN    the upgrade is not rolled back: " + reason}
	}
	const lostClaim = "it deletes the data of PersistentVolumeClaim shop/data, which revision 1 needs"
	existing := applied("kubectl", bOne)
	createdAt := func(at time.Time) func(*world) {
		return edited("server", manifestOf("ConfigMap", "name: b, creationTimestamp: '"+at.UTC().Format(time.RFC3339)+"'", ""))
	}
	scaled := func(replicas string) string { return statefulSet("replicas: "+replicas, "whenScaled: Delete") }
	claims := applied("controller", manifestOf(claimKind, "name: data-db-0", "")+manifestOf(claimKind, "name: data-db-1", ""))
	login, job := manifestOf("Secret", "name: login", ""), manifestOf("batch/v1 Job", "name: migrate", "")
	runScenarios(t, deployingOrUndoing, map[string]scenario{
		"a new claim":       {given: first, chart: aTwo + dataClaim + failsLate, fields: undoing, want: spares("PersistentVolumeClaim shop/data", "it may hold data")},
		"a new Secret":      {given: first, chart: aTwo + login + failsLate, fields: undoing, want: spares("Secret shop/login", "it may hold data")},
		"an unfinished Job": {given: first, chart: aTwo + job + failsLate, fields: undoing, want: spares("Job shop/migrate", "it has not completed")},
		"a complete Job": {given: first, chart: aTwo + job + "status: {completionTime: '2020-01-01T00:00:00Z'}\n" + failsLate, fields: undoing,
			want: []string{originalError, "wrote: delete Job shop/migrate"}},
		"the fix takes the claim again": {given: then(first, failedWith(aTwo+dataClaim+failsLate, undoing)), chart: aTwo + dataClaim, fields: undoing, want: []string{"!wrote: delete", "!WARN"}},

		"an adopted object": {given: then(first, existing), chart: aTwo + bOne + failsLate, fields: adopting, want: spares("ConfigMap shop/b", "it existed before")},
		"adopted from a release that had it": {given: then(first, deployedBy("dev/other", bOne, "releaseName: other")), chart: aTwo + bOne + failsLate, fields: adopting,
			want: spares("ConfigMap shop/b", "it existed before")},
		"adopted before an earlier undo": {given: then(first, existing, failedWith(aTwo+bOne+failsLate, adopting)), chart: aTwo + bOne + failsLate, fields: adopting,
			want: spares("ConfigMap shop/b", "it existed before")},
		"adopted by an upgrade that was not undone": {given: then(first, existing, failedWith(aTwo+bOne+failsLate, "takeOwnership: true"), createdAt(time.Now().Add(-time.Hour))),
			chart: aTwo + bOne + failsLate, fields: adopting, want: spares("ConfigMap shop/b", "it existed before")},
		"created by such an upgrade": {given: then(first, failedWith(aTwo+bOne+failsLate, ""), createdAt(time.Now().Add(time.Hour))),
			chart: aTwo + bOne + failsLate, fields: undoing, want: []string{originalError, isUndone, "!live: b"}},
		"not adopted yet": {given: then(first, existing), chart: aTwo + bOne + failsEarly, fields: adopting, want: []string{originalError, isUndone, "live: b"}},
		"not adopted yet, in an operator's rollback": {given: then(first, existing, failedWith(aTwo+bOne+failsEarly, "takeOwnership: true")), chart: aOne, unit: with(rolledBack),
			want: []string{"HELM    rollback", "live: b"}},

		"a deleted claim":                     {given: withClaim, chart: aTwo + failsLate, fields: undoing, want: refuses(lostClaim)},
		"a claim that an earlier try deleted": {given: then(withClaim, failedWith(aTwo+failsLate, undoing)), chart: aTwo + failsLate, fields: undoing, want: refuses(lostClaim)},
		"a terminating claim": {given: then(withClaim, edited("controller", manifestOf(claimKind, "name: data, finalizers: [in-use]", ""))),
			chart: aTwo + failsLate, fields: undoing, want: refuses(lostClaim)},
		"a claim that is not deleted yet": {given: withClaim, chart: aTwo + failsEarly, fields: undoing, want: []string{originalError, isUndone, "!wrote: delete Pers"}},
		"a claim that a hook replaces": {given: given(refusesHooks, deployed(aOne+hookOf(claimKind, "data", "pre-install", ""), "")),
			chart: aTwo + hookOf(claimKind, "data", "pre-upgrade", "") + failsLate, fields: undoing, want: refuses(lostClaim)},
		"a deleted Secret": {given: given(refusesHooks, deployed(aOne+login, "")), chart: aTwo + failsLate, fields: undoing, want: []string{originalError, isUndone, "wrote: apply Secret shop/login"}},
		"a StatefulSet that an earlier try has shrunk": {given: given(refusesHooks, deployed(aOne+scaled("2"), ""), failedWith(aTwo+scaled("1")+failsLate, "")),
			chart: aTwo + scaled("1") + failsLate, fields: undoing, want: refuses("it deletes the data of PersistentVolumeClaim shop/data-db-1")},
		"a StatefulSet that the undo would shrink": {given: given(refusesHooks, deployed(aOne+scaled("1"), ""), claims),
			chart: aTwo + scaled("2") + failsLate, fields: undoing, want: refuses("that would delete the data of PersistentVolumeClaim shop/data-db-1")},
	})
}

func TestUndoKeepsARotatedPassword(t *testing.T) {
	chart := loginChart("password", "")
	asByHand := lastRevision("", func(r *release.Release) { byHand(r).Chart.Metadata.Annotations = nil })
	known := given(refusesHooks, deployed(chart, firstHost), rotated(oldPassword), deployed(chart, goodHost))
	keeps := func(steps ...func(*world)) scenario {
		return scenario{given: append(then(known, steps...), rotated(newPassword), endsWithLogin(newPassword, "good")),
			chart: chart + failsLate, fields: undoing + ", forceConflicts: true, " + badHost,
			want: []string{originalError, isUndone, "!" + oldPassword, "!" + newPassword, "!gets the data"}}
	}
	unreadable := func(w *world) {
		w.past.WithDeployed = func(context.Context, func(driver.Unit) error) error { return errors.New("the commit is gone") }
	}
	runScenarios(t, deployingOrUndoing, map[string]scenario{
		"the last deployment":       keeps(),
		"a revision made with helm": keeps(asByHand),
		"the earlier chart is gone": {given: then(known, unreadable), chart: chart + failsLate, fields: undoing + ", " + badHost,
			want: []string{originalError, isUndone, "gets the data of revision 2", "the commit is gone"}},
	})
}

// An attemptLog is a journal in memory.
type attemptLog struct {
	driver.Journal
	inventory []string
}

func (j *attemptLog) BeginChange(_ context.Context, c driver.Change) error {
	j.inventory = append(j.inventory, c.Inventory...)
	return nil
}

func (j *attemptLog) AttemptedInventory(context.Context) ([]string, error) { return j.inventory, nil }

func TestInterruptedRunIsRepeatedAndUndone(t *testing.T) {
	// interrupted ends a run at its nth write of the ConfigMap a. A killed run can no longer store its revision either.
	interrupted := func(n int32, killed bool, statuses string) scenario {
		journal := &attemptLog{}
		run := func(w *world) {
			ctx, cancel := context.WithCancel(w.t.Context())
			defer cancel()
			var writes atomic.Int32
			w.On("apply ConfigMap shop/a", func() error {
				if writes.Add(1) == n {
					cancel()
					return kubetest.ErrInvalid
				}
				return nil
			})
			u := unitOf(w.t, aTwo+failsLate, undoing)
			w.givePast(&u)
			u.Journal = journal
			if _, err := w.driver().Reconcile(ctx, u); err == nil || errors.Is(err, driver.ErrUndone) {
				w.t.Errorf("want a failure that is not undone, got %v", err)
			}
			if killed {
				withStatus("pending-rollback")(w)
			}
			wantText(w.t, w.describe(), statuses)
		}
		return scenario{given: given(refusesHooks, deployed(aOne, ""), run), chart: aTwo + failsLate, fields: undoing,
			unit: with(func(u *driver.Unit) { u.Journal = journal }), want: []string{originalError, "rolled back to revision 1", "live: a map[x:one]"}}
	}
	runScenarios(t, deployingOrUndoing, map[string]scenario{
		"a cancelled upgrade": interrupted(1, false, "revisions: deployed failed."),
		"a cancelled undo":    interrupted(2, false, "revisions: deployed superseded failed."),
		"a killed undo":       interrupted(2, true, "revisions: deployed superseded pending-rollback."),
	})
}

func TestUndoOfAWorkloadThatWasNotReady(t *testing.T) {
	const fields = undoing + ", wait: true, timeoutSeconds: 1"
	workload := manifestOf("apps/v1 Deployment", "name: web", "spec: {replicas: 1}")
	first := given(deployed(aOne+workload, ""))
	changed := manifestOf("apps/v1 Deployment", "name: web", "spec: {replicas: 1, template: {spec: {hostname: two}}}")
	paused := func(value string) func(*world) {
		return edited("kubectl-rollout", manifestOf("apps/v1 Deployment", "name: web", "spec: {paused: "+value+"}"))
	}
	heldBack := func(w *world) {
		_, err := w.driver().Reconcile(w.t.Context(), unitOf(w.t, aTwo+changed, fields))
		wantError(w.t, err, "paused by hand")
	}
	crashing := manifestOf("Pod", "name: new", "spec: {containers: [{name: app}]}\nstatus: {phase: Running, containerStatuses: [{name: app, restartCount: 1, "+
		"state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {exitCode: 1}}}]}")
	runScenarios(t, deployingOrUndoing, map[string]scenario{
		"before any failed run": {given: first, chart: aTwo + workload, fields: fields,
			want: []string{originalError, notUndone, "live: a map[x:two]", "not rolled back, because only a workload that was not ready before"}},
		"after a run that may have broken it": {given: first, chart: aTwo + workload, fields: fields, unit: with(func(u *driver.Unit) { u.Previous.MayBeAtFault = true }),
			want: []string{originalError, notUndone, "live: a map[x:one]", "the rollback to revision 1 has failed too"}},
		"after a release that a pause has held back": {given: then(first, paused("true"), heldBack, paused("false")), chart: aTwo + changed, fields: fields,
			want: []string{originalError, "live: a map[x:one]", "the rollback to revision 1 has failed too"}},
		"a failed undo has deleted the pod": {given: first, chart: aTwo + workload + crashing, fields: fields,
			want: []string{originalError, notUndone, "wrote: delete Pod shop/new", "has failed too", "exit code 1; ", "!--previous; "}},
	})
}

func TestUndoWithPatchesAndManualRollbacks(t *testing.T) {
	patched := func(x string) string {
		return undoing + ", patches: [{patch: {apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {x: " + x + "}}}]"
	}
	first := given(refusesHooks, deployed(aOne, patched("good")))
	aThree := configMap("a", "three")
	byHand := given(refusesHooks, deployed(aOne, ""), deployed(aTwo, ""), rolledBackByHand(aOne), failedWith(aThree+failsLate, undoing))
	runScenarios(t, deployingOrUndoing, map[string]scenario{
		"the earlier patches return":       {given: first, chart: aOne + failsLate, fields: patched("bad"), want: []string{originalError, isUndone, "live: a map[x:good]"}},
		"their revert is idle":             {given: then(first, failedWith(aOne+failsLate, patched("bad"))), chart: aOne, fields: patched("good"), want: []string{"is up to date"}},
		"an undo is no rollback by hand":   {given: byHand, chart: aThree, want: []string{"live: a map[x:three]"}},
		"a rollback by hand still applies": {given: byHand, chart: aTwo, want: []string{"error:", "helm rollback has undone"}},
	})
}

func TestUndoRestartsNoPodForAChecksum(t *testing.T) {
	// As in many charts, the checksum of an installation is that of another random password than the Secret's.
	const password = `{{ dig "data" "password" (randAlphaNum 16 | b64enc) (lookup "v1" "Secret" "shop" "login") `
	chart := manifestOf("Secret", "name: login", "data: {password: '"+password+"}}'}") +
		manifestOf("Pod", "name: web, annotations: {checksum/login: '"+password+"| sha256sum }}'}", "")
	restarts := func(want bool, steps ...func(*world)) scenario {
		compare := func(w *world) {
			checksum := func() string { return w.Get("Pod shop/web").GetAnnotations()["checksum/login"] }
			before := checksum()
			w.t.Cleanup(func() {
				if got := checksum() != before; got != want {
					w.t.Errorf("the checksum has changed: %t, want %t", got, want)
				}
			})
		}
		return scenario{given: then(given(refusesHooks, deployed(chart, ""), compare), steps...), chart: chart + failsEarly, fields: undoing, want: []string{originalError, isUndone}}
	}
	runScenarios(t, deployingOrUndoing, map[string]scenario{
		"the same password":  restarts(false),
		"a rotated password": restarts(true, rotated(newPassword)),
	})
}
