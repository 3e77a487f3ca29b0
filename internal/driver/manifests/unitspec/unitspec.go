// Package unitspec defines the spec and the result of a KubernetesManifests Unit. The fields are documented in
// docs/reference/fields/kubernetesmanifests.md.
package unitspec

import (
	"cmp"
	"slices"
	"time"

	"sigs.k8s.io/kustomize/api/types"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A Spec is the spec of a Unit.
type Spec struct {
	resource.Settings
	Source          resource.Source `json:"source"`
	Materialize     Materialize     `json:"materialize"`
	Delivery        Delivery        `json:"delivery"`
	Materialization struct {
		Digest    string   `json:"digest"`
		MediaType string   `json:"mediaType"`
		Metadata  Metadata `json:"metadata"`
	} `json:"materialization"`
}

// Decode reads an authored or desired spec.
func Decode(spec *document.Node) Spec {
	s := document.As[Spec](spec)
	if c := s.Delivery.Cluster; c != nil {
		s.Delivery.KubeContext = c.KubeContext
	}
	return s
}

// ClusterPointer locates Delivery.Cluster.
const ClusterPointer = "/delivery/cluster"

// Helm reports whether the Unit renders a chart.
func (s Spec) Helm() bool { return s.Materialize.Type == "helm" }

// Kustomize reports whether the Unit builds a kustomization.
func (s Spec) Kustomize() bool { return s.Materialize.Type == "kustomize" }

// Plain reports whether the Unit copies manifest files.
func (s Spec) Plain() bool { return !s.Helm() && !s.Kustomize() }

// External reports whether another controller delivers the manifests.
func (s Spec) External() bool { return s.Delivery.Mode == "external" }

// Kubeconfig returns the Unit's own setting of KUBECONFIG, or "".
func (s Spec) Kubeconfig() string {
	for _, v := range s.Env {
		if v.Name == "KUBECONFIG" {
			return v.Value
		}
	}
	for _, v := range s.SecretEnv {
		if v.Name == "KUBECONFIG" {
			return v.Value.String()
		}
	}
	return ""
}

// CreatedNamespaces returns the Namespaces that delivery.createNamespace creates. contextNamespace is the default namespace of the
// kubeconfig context.
func (s Spec) CreatedNamespaces(contextNamespace string) []string {
	if !s.Delivery.CreateNamespace {
		return nil
	}
	target := cmp.Or(s.Delivery.Namespace, s.Materialize.Namespace, contextNamespace)
	return slices.Compact([]string{target, cmp.Or(s.Materialize.Namespace, target)})
}

// Materialize holds the settings of all renderers.
type Materialize struct {
	Type         string         `json:"type"`
	AllowSecrets bool           `json:"allowSecrets"`
	Paths        []string       `json:"paths"`
	ReleaseName  string         `json:"releaseName"`
	Namespace    string         `json:"namespace"`
	Values       *document.Node `json:"values"`
	ValuesFiles  []string       `json:"valuesFiles"`
	KubeVersion  string         `json:"kubeVersion"`
	APIVersions  []string       `json:"apiVersions"`
	Images       []Image        `json:"images"`
	Patches      []struct {
		Patch  *document.Node  `json:"patch"`
		Target *types.Selector `json:"target"`
	} `json:"patches"`
}

// An Image replaces the container images that have a name.
type Image struct {
	Name    string `json:"name"`
	NewName string `json:"newName"`
	NewTag  string `json:"newTag"`
	Digest  string `json:"digest"`
}

// Delivery holds the settings of both delivery modes.
type Delivery struct {
	Mode             string                  `json:"mode"`
	KubeContext      string                  `json:"kubeContext"` // Decode copies Cluster.KubeContext here
	Cluster          *cluster.Access         `json:"cluster"`
	Namespace        string                  `json:"namespace"`
	Prune            bool                    `json:"prune"`
	ForceConflicts   bool                    `json:"forceConflicts"`
	Recreate         bool                    `json:"recreate"`
	Wait             []Wait                  `json:"wait"`
	TimeoutSeconds   int                     `json:"timeoutSeconds"`
	CreateNamespace  bool                    `json:"createNamespace"`
	WaitForWorkloads *bool                   `json:"waitForWorkloads"` // if it is nil, Wait decides
	DeletionPolicy   resource.DeletionPolicy `json:"deletionPolicy"`
	Observer         *Observer               `json:"observer"`
}

// ClusterName identifies the cluster of a direct delivery in messages.
func (d Delivery) ClusterName() string {
	if d.Cluster != nil {
		return d.Cluster.Name()
	}
	return d.KubeContext
}

// Timeout returns the time limit of each hook, each deletion and the wait for workloads. The default is long because finalizers of
// load balancers and volumes need minutes.
func (d Delivery) Timeout() time.Duration {
	return time.Duration(cmp.Or(d.TimeoutSeconds, 600)) * time.Second
}

// A Wait is a condition to wait for.
type Wait struct {
	Resource       string `json:"resource"`
	Namespace      string `json:"namespace"`
	Condition      string `json:"condition"`
	TimeoutSeconds int    `json:"timeoutSeconds"`
}

// An Observer names the Argo CD Application that delivers the manifests.
type Observer struct {
	Type                 string `json:"type"`
	Access               string `json:"access"`
	Application          string `json:"application"`
	ApplicationNamespace string `json:"applicationNamespace"`
	ArgoCDContext        string `json:"argocdContext"`
	KubeContext          string `json:"kubeContext"`
	TimeoutSeconds       int    `json:"timeoutSeconds"`
}

// Metadata describes a rendered payload in the desired document. ReleaseName and Namespace are part of the stored format, but are
// always null.
type Metadata struct {
	Renderer    string        `json:"renderer"`
	Inventory   []manifest.ID `json:"inventory"`
	Version     *string       `json:"version"`
	ReleaseName *string       `json:"releaseName"`
	Namespace   *string       `json:"namespace"`
}

// A Result is the result in a Receipt. Exactly one field is set.
type Result struct {
	Applied  *Applied  `json:"applied,omitzero"`
	Observed *Observed `json:"observed,omitzero"`
}

// Applied is the result of a direct delivery.
type Applied struct {
	ManifestDigest string        `json:"manifestDigest"`
	Inventory      []manifest.ID `json:"inventory"`
}

// Observed is the result of a delivery by Argo CD.
type Observed struct {
	Application     string `json:"application"`
	DesiredRevision string `json:"desiredRevision"`
	SyncStatus      string `json:"syncStatus"`
	HealthStatus    string `json:"healthStatus"`
}
