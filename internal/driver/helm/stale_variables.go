package helm

import (
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/stale"
)

// warnAboutStaleVariables names the workloads whose pods keep the old values of a ConfigMap or Secret that the step changes.
func (o *operation) warnAboutStaleVariables(in *intent) {
	if in.rendering == nil || in.step == restore {
		return
	}
	var declared manifest.Objects
	for _, obj := range in.rendering.objects {
		declared = append(declared, obj.Object)
	}
	var changes []diff.Change
	for _, e := range in.effects {
		switch {
		case e.next == nil:
		case len(e.next.unknown) > 0 && !e.IsWorkload(): // a generated value, which a lookup may yet keep
		case e.storedHook != nil:
			changes = append(changes, diff.Between(e.ID, e.storedHook.Body(), e.next.Body()))
		default:
			changes = append(changes, e.Change)
		}
	}
	o.out.WarnAll(stale.Warnings(o.unit, declared, changes)...)
}
