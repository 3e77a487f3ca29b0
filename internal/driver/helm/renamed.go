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
	u := a.unit
	u.Spec = u.Spec.With("releaseName", document.NewString(name.Name)).With("namespace", document.NewString(name.Namespace))
	u.Log = io.Discard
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
