package scaffold

import (
	"cmp"
	"fmt"
	"strings"
)

// An Overlay describes the kustomization that a new Unit deploys.
type Overlay struct {
	// Namespace is that of its objects; "" selects one that is named after the Unit.
	Namespace string
	Images    []OverlayImage
}

// An OverlayImage replaces an image of a kustomization.
type OverlayImage struct {
	// Name is the image's name in the manifests.
	Name string
	// Unit publishes the replacement as Target.
	Unit, Target string
}

const overlaySpec = `  materialize:
    type: kustomize%s
    # allowSecrets: true  # accept Secrets with values, which are then readable on the desired branch
  # For Argo CD or Flux, which read the manifests from the desired branch, write only mode: external.
  delivery:
    mode: direct
    kubeContext: my-cluster  # a context of the job's kubeconfig
    namespace: %s  # for objects that have none
    createNamespace: true
    prune: true  # delete objects that are gone from the manifests
    waitForWorkloads: true
    deletionPolicy: delete  # delete the objects when the Unit is deleted; orphan keeps them running
`

// spec renders the fields after spec.source.
func (o Overlay) spec(unit string) string {
	var images strings.Builder
	if len(o.Images) > 0 {
		images.WriteString("\n    images:")
	}
	for _, image := range o.Images {
		fmt.Fprintf(&images, "\n      - name: %s\n        newName:\n          %s", scalar(image.Name), imageReference(image.Unit, image.Target, "uri"))
	}
	return fmt.Sprintf(overlaySpec, images.String(), scalar(cmp.Or(o.Namespace, unit)))
}
