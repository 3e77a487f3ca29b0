package helm

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
)

// warnAboutImages warns about the images in the Unit's values that neither an object nor a hook of the intent has.
func (o *operation) warnAboutImages(in *intent) {
	if in.rendering == nil {
		return
	}
	revision := in.rendering.revision
	manifests := []string{revision.Manifest}
	for _, hook := range revision.Hooks {
		manifests = append(manifests, hook.Manifest)
	}
	o.out.WarnAll(chart.ImageWarnings(o.spec.Values, strings.Join(manifests, "\n"))...)
}
