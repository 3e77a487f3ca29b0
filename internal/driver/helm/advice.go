package helm

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/rollout"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/stale"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// An advisor returns the warnings about the side effects of a step that its list of changes does not show.
type advisor struct {
	*liveRelease
	unit    driver.Unit
	preview *preview
	// driver connects to the release of the Unit's last deployment.
	driver *Driver
}

func (d *Driver) newAdvisor(p *preview, u driver.Unit) advisor {
	return advisor{liveRelease: p.release, unit: u, preview: p, driver: d}
}

// stepWarnings returns the warnings that a plan and a deployment share.
func (a advisor) stepWarnings(ctx context.Context) []string {
	return slices.Concat(a.abandonedRelease(ctx), a.regeneratedSecrets(), a.manualRevision(), a.ignoredHooks(), a.foreignReleases(),
		a.unreadyObjects(), a.failedJobs(), a.staleVariables())
}

// abandonedRelease warns about a release that stays installed under the Unit's previous name or in its previous cluster.
func (a advisor) abandonedRelease(ctx context.Context) []string {
	last := document.As[result](a.unit.Previous.Result).Release
	switch former := (deployers.Release{Namespace: last.Namespace, Name: last.Name}); {
	case a.inOtherCluster(a.unit):
		return []string{fmt.Sprintf("this is not the cluster of the last deployment; if that still exists, %s stays installed there", former)}
	case former.Name != "" && former != a.spec.release():
		return a.formerRelease(ctx, former)
	}
	return nil
}

// regeneratedSecrets warns about Secret data that the chart generates again.
func (a advisor) regeneratedSecrets() (warnings []string) {
	if a.cluster == nil || a.preview.hasUnknown() { // generated data cannot be told from unknown data
		return nil
	}
	for _, e := range a.preview.effects {
		if e.regeneratesSecret() {
			warnings = append(warnings, fmt.Sprintf("the chart generates new data for %s at every upgrade; to keep it, set it in secretValues", e))
		}
	}
	return warnings
}

// regeneratesSecret reports whether the effect replaces the data of a deployed Secret with values that differ in each rendering.
func (e effect) regeneratesSecret() bool {
	if !e.IsSecret() || e.stored == nil || e.next == nil {
		return false
	}
	return slices.ContainsFunc(e.next.unknown, func(pointer string) bool { return strings.HasPrefix(pointer, "/data") })
}

// manualRevision warns if the step undoes a helm rollback or helm upgrade that an operator has run since the Unit's last
// deployment. It names no target for our rollback, because "previous" is the withdrawn release once this step has run.
func (a advisor) manualRevision() []string {
	current := a.history.current()
	isManual := current != nil && chartOf(current) == "" && a.history.deployedByGitopsctr()
	if !isManual || a.preview.keepsObjects() {
		return nil
	}
	rollback := remedy.Remedy{Operation: remedy.Rollback, Environment: a.unit.Environment, Units: []string{a.unit.QualifiedName},
		Revision: "REVISION", Reason: "REASON", Converges: true}
	advice := "; to keep an earlier release, restore it with " + rollback.CommandOrForm() + "; to keep an edit, commit it"
	if a.unit.Mode.RolledBack {
		advice = ""
	}
	outcome := "undoes it"
	if a.preview.conflicts != nil || a.preview.undoesRollback != nil { // a deployment does not get this far
		outcome = "fails with a conflict"
	}
	return []string{fmt.Sprintf("revision %d of %s was made outside gitopsctr, as by helm rollback or helm upgrade, "+
		"and deploying this Unit %s%s",
		current.Version, a.spec, outcome, advice)}
}

// keepsObjects reports whether the step is known to leave the release's objects as they are, apart from hooks.
func (p *preview) keepsObjects() bool {
	changes := func(e effect) bool { return e.Action != diff.None && !e.Hook }
	return p.rendering != nil && !slices.ContainsFunc(p.effects, changes)
}

// unreadyObjects names the objects that the step does not wait for.
func (a advisor) unreadyObjects() (warnings []string) {
	if a.preview.idle() {
		return nil
	}
	for _, id := range a.preview.unready {
		warnings = append(warnings, fmt.Sprintf("%s is not ready; the deployment does not change it, and so does not wait for it", id))
	}
	return warnings
}

// failedJobs names the failed Jobs among the release's objects. Helm starts none of them again, and its next wait fails for them.
func (a advisor) failedJobs() (warnings []string) {
	for _, live := range a.preview.running {
		if !rollout.IsFailedJob(live) {
			continue
		}
		advice := "to run it again, delete it and use " + a.unit.Remedy(remedy.Reapply).CommandOrForm()
		if a.spec.Wait {
			advice = "until it is gone, it fails every upgrade; " + advice
		}
		warnings = append(warnings, rollout.FailedJobWarning(manifest.IDOf(live), advice))
	}
	return warnings
}

// staleVariables names the workloads whose pods keep the old values of a ConfigMap or Secret that the step changes.
func (a advisor) staleVariables() []string {
	if a.preview.rendering == nil || a.preview.step == restore {
		return nil
	}
	var declared manifest.Objects
	for _, obj := range a.preview.rendering.objects {
		declared = append(declared, obj.Object)
	}
	var changes []diff.Change
	for _, e := range a.preview.effects {
		switch {
		case e.next == nil:
		case len(e.next.unknown) > 0 && !e.IsWorkload(): // a generated value, which a lookup may yet keep
		case e.storedHook != nil:
			changes = append(changes, diff.Between(e.ID, e.storedHook.Body(), e.next.Body()))
		default:
			changes = append(changes, e.Change)
		}
	}
	return stale.Warnings(a.unit, declared, changes)
}

// formerRelease warns that the release of the Unit's last deployment stays installed, because releaseName or namespace has changed. The
// advice depends on a preview of that release's uninstallation.
func (a advisor) formerRelease(ctx context.Context, name deployers.Release) []string {
	warning := func(advice string) []string {
		return []string{fmt.Sprintf("%s is no longer managed and stays installed; %s", name, advice)}
	}
	const general = "uninstalling it may delete data, and objects that are still in use"
	if a.cluster == nil || a.preview.rendering == nil {
		return warning(general)
	}
	formerSpec := a.unit.Spec.With("releaseName", document.NewString(name.Name)).With("namespace", document.NewString(name.Namespace))
	u := a.unit.WithDocument(formerSpec, a.unit.Payload).WithLog(io.Discard)
	out := newOutput(u.Log)
	former, err := a.driver.connect(ctx, u, out.secrets)
	if err != nil { // a warning is not worth failing the step
		return warning(general)
	}
	if len(former.history.live()) == 0 {
		return nil
	}
	uninstallation, err := a.driver.newTeardown(former, u, out).preview(ctx)
	if err != nil || uninstallation == nil {
		return warning(general)
	}
	return warning(a.removalAdvice(uninstallation))
}

// removalAdvice says how to get rid of a former release. It never offers helm uninstall while one of the release's objects is needed
// elsewhere, because many versions of Helm delete an object whichever release has it now.
func (a advisor) removalAdvice(uninstallation *preview) string {
	const shown = 5
	former := uninstallation.release.spec
	var needed, data, others []string
	for _, e := range uninstallation.effects {
		if e.losesData() {
			data = append(data, e.String())
		}
		switch {
		case e.Action == diff.Move, e.Action.Destructive() && a.preview.needs(e):
			needed = append(needed, e.String())
		case e.Action == diff.Destroy && !e.indirect:
			others = append(others, e.String())
		}
	}
	uninstall := fmt.Sprintf("helm uninstall %s --namespace %s%s", former.ReleaseName, former.Namespace, former.contextFlag("--kube-context"))
	switch {
	case len(needed) > 0:
		advice := fmt.Sprintf("to keep %s, which an uninstallation would delete, remove only its records after this deployment, with "+
			"kubectl delete secret%s --namespace %s --selector owner=helm,name=%s",
			wording.Some(needed, shown), former.contextFlag("--context"), former.Namespace, former.ReleaseName)
		if len(others) > 0 {
			advice += "; that also leaves " + wording.List(others)
		}
		return advice
	case len(data) > 0:
		return fmt.Sprintf("to keep using %s, %s again; otherwise delete the release and this data with %s",
			wording.Some(data, shown), a.spec.renaming(former.release()), uninstall)
	}
	return "after this deployment, remove it with " + uninstall
}

// needs reports whether the step's release declares the object of another release's effect, or an object in it.
func (p *preview) needs(e effect) bool {
	container := cmp.Or(e.live, e.Before)
	return slices.ContainsFunc(p.declared(), func(key manifest.Key) bool {
		return key == e.Key() || (container != nil && manifest.Contains(container, key))
	})
}
