package scaffold

import (
	"cmp"
	"fmt"
	"strings"
)

// Manifests describes the kustomization or the plain manifests that a new Unit applies to a cluster.
type Manifests struct {
	// Paths select plain manifests below the Unit's source. They are nil for a kustomization.
	Paths []string
	// Namespace is the default for Unit.Namespace. If both are empty, the namespace is named after the Unit.
	Namespace string
	Images    []ManifestImage
}

// A ManifestImage replaces an image in manifests.
type ManifestImage struct {
	// Name is the image's name in the manifests.
	Name string
	// Unit publishes the replacement as Target.
	Unit, Target string
}

const manifestsSpec = `  materialize:
    %s
    # allowSecrets: true  # accept Secrets with values, which are then readable on the desired branch
  # For Argo CD or Flux, which read the manifests from the desired branch, write only mode: external.
  delivery:
    mode: direct
    kubeContext: %s  # a context of the job's kubeconfig
    namespace: %s  # for objects that have none
    createNamespace: true
    prune: true  # delete objects that are gone from the manifests
    deletionPolicy: delete  # delete the objects when the Unit is deleted; orphan keeps them running
`

// spec renders the fields after spec.source.
func (m Manifests) spec(u Unit) string {
	renderer := "type: kustomize"
	if m.Paths != nil {
		renderer = "type: plain\n    paths: " + FlowList(m.Paths) + "  # relative to source.path"
	}
	return fmt.Sprintf(manifestsSpec, renderer+m.imagesField(), u.kubeContext(), Scalar(cmp.Or(u.Namespace, m.Namespace, u.Name)))
}

// imagesField renders materialize.images, if there are any. Each line starts with a line break.
func (m Manifests) imagesField() string {
	var fields strings.Builder
	if len(m.Images) > 0 {
		fields.WriteString("\n    images:")
	}
	for _, image := range m.Images {
		fmt.Fprintf(&fields, "\n      - name: %s\n        newName:\n          %s", Scalar(image.Name), imageReference(image.Unit, image.Target, "uri"))
	}
	return fields.String()
}
