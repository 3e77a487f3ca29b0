package helm

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/deployers"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// warnAboutFormerRelease warns that the release of the Unit's last deployment stays installed, because releaseName or namespace has
// changed. The advice depends on a preview of that release's uninstallation.
func (o *operation) warnAboutFormerRelease(ctx context.Context, in *intent, name deployers.Release) {
	u := o.unit
	u.Spec = u.Spec.With("releaseName", document.NewString(name.Name)).With("namespace", document.NewString(name.Namespace))
	u.Log = io.Discard
	former := newOperation(o.driver, u)
	advice := "uninstalling it may delete data, and objects that are still in use"
	canCompare := o.cluster != nil && in.rendering != nil
	if canCompare && former.connect(ctx, o.driver.clusters, u) == nil { // a warning is not worth failing the step
		if len(former.history.live()) == 0 {
			return
		}
		if uninstallation, err := former.previewTeardown(ctx); err == nil && uninstallation != nil {
			advice = o.removalAdvice(in, former.spec, uninstallation)
		}
	}
	o.out.Warn("%s is no longer managed and stays installed; %s", name, advice)
}

// removalAdvice says how to get rid of a former release. It never offers helm uninstall while one of the release's objects is needed
// elsewhere, because many versions of Helm delete an object whichever release has it now.
func (o *operation) removalAdvice(in *intent, former spec, uninstallation *intent) string {
	const shown = 5
	var needed, data, others []string
	for _, e := range uninstallation.effects {
		if e.losesData() {
			data = append(data, e.String())
		}
		switch {
		case e.Action == diff.Move, e.Action.Destructive() && in.needs(&e):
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
			wording.Some(data, shown), o.spec.renaming(former.release()), uninstall)
	}
	return "after this deployment, remove it with " + uninstall
}

// needs reports whether the step's release declares the object of another release's effect, or an object in it.
func (in *intent) needs(e *effect) bool {
	container := cmp.Or(e.live, e.Before)
	return slices.ContainsFunc(in.declared(), func(key manifest.Key) bool {
		return key == e.Key() || (container != nil && manifest.Contains(container, key))
	})
}
