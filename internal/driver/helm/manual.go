package helm

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// warnAboutManualRevision warns if the step undoes a helm rollback or helm upgrade that an operator has run since the Unit's last
// deployment. It names no target for our rollback, because "previous" is the withdrawn release once this step has run.
func (o *operation) warnAboutManualRevision(in *intent) {
	current := o.history.current()
	isManual := current != nil && chartOf(current) == "" && o.history.deployedByGitopsctr()
	if !isManual || in.keepsObjects() {
		return
	}
	rollback := remedy.Remedy{Operation: remedy.Rollback, Environment: o.unit.Environment, Units: []string{o.unit.QualifiedName},
		Revision: "REVISION", Reason: "REASON", Converges: true}
	advice := "; to keep an earlier release, restore it with " + rollback.CommandOrForm() + "; to keep an edit, commit it"
	if o.unit.Mode.RolledBack {
		advice = ""
	}
	outcome := "undoes it"
	if in.conflicts != nil { // only a drift check gets this far
		outcome = "fails with a conflict"
	}
	o.out.Warn("revision %d of %s was made outside gitopsctr, as by helm rollback or helm upgrade, and deploying this Unit %s%s",
		current.Version, o.spec, outcome, advice)
}

// keepsObjects reports whether the step is known to leave the release's objects as they are, apart from hooks.
func (in *intent) keepsObjects() bool {
	changes := func(e effect) bool { return e.Action != diff.None && !e.Hook }
	return in.rendering != nil && !slices.ContainsFunc(in.effects, changes)
}
