// Package cluster gives the Helm and Kubernetes drivers access to an API server. It logs in, reads, applies and deletes objects,
// and turns the server's errors into driver errors with a remedy.
package cluster

import (
	"cmp"
	"context"
	"errors"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/metadata"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A Cluster is an API server and the cached list of its types.
type Cluster struct {
	// Namespace is the default namespace of the kubeconfig context.
	Namespace string
	Dynamic   dynamic.Interface

	config    *rest.Config
	metadata  metadata.Interface
	discovery discovery.CachedDiscoveryInterface
	mapper    *restmapper.DeferredDiscoveryRESTMapper
	warnings  *warnings
}

// Discover loads the server's types, replacing the cached ones.
func (c *Cluster) Discover() error {
	c.mapper.Reset()
	_, err := c.mapper.RESTMapping(schema.GroupKind{Kind: "Namespace"})
	return err
}

// WithNamespace returns the ID that an object has in the cluster: without a namespace if its type has none, and otherwise with
// namespace as the default. An unknown type counts as namespaced.
func (c *Cluster) WithNamespace(id manifest.ID, namespace string) manifest.ID {
	id.Namespace = cmp.Or(id.Namespace, namespace)
	if mapping, err := c.mapper.RESTMapping(id.GVK().GroupKind()); err == nil && mapping.Scope.Name() == meta.RESTScopeNameRoot {
		id.Namespace = ""
	}
	return id
}

// Resource returns the client for an object in exactly its API version.
func (c *Cluster) Resource(id manifest.ID) (dynamic.ResourceInterface, error) {
	gvk := id.GVK()
	mapping, err := c.mapper.RESTMapping(gvk.GroupKind(), gvk.Version)
	if meta.IsNoMatchError(err) {
		if other, otherErr := c.mapper.RESTMapping(gvk.GroupKind()); otherErr == nil {
			err = &versionError{served: other.GroupVersionKind.GroupVersion().String(), err: err}
		}
	}
	if err != nil {
		return nil, err
	}
	if mapping.Scope.Name() == meta.RESTScopeNameRoot {
		return c.Dynamic.Resource(mapping.Resource), nil
	}
	return c.Dynamic.Resource(mapping.Resource).Namespace(id.Namespace), nil
}

// DefinitionOf returns the ID that the CustomResourceDefinition of an object's type would have. It fails for an unknown type.
func (c *Cluster) DefinitionOf(id manifest.ID) (manifest.ID, error) {
	mapping, err := c.mapper.RESTMapping(id.GVK().GroupKind())
	if err != nil {
		return manifest.ID{}, err
	}
	return manifest.ID{APIVersion: "apiextensions.k8s.io/v1", Kind: "CustomResourceDefinition", Name: mapping.Resource.GroupResource().String()}, nil
}

// servedResource is like Resource, but falls back to another API version if the cluster no longer serves the object's own. Objects
// outlive the version in which they were applied.
func (c *Cluster) servedResource(id manifest.ID) (dynamic.ResourceInterface, error) {
	resource, err := c.Resource(id)
	if version, ok := errors.AsType[*versionError](err); ok {
		id.APIVersion = version.served
		return c.Resource(id)
	}
	return resource, err
}

// Lookup resolves a type as kubectl's command line does: deployment, deploy or deployments.apps.
func (c *Cluster) Lookup(typeName, namespace, name string) (manifest.ID, error) {
	mapper := restmapper.NewShortcutExpander(c.mapper, c.discovery, nil)
	versioned, unversioned := schema.ParseResourceArg(typeName)
	gvk, err := mapper.KindFor(unversioned.WithVersion(""))
	if err != nil && versioned != nil {
		gvk, err = mapper.KindFor(*versioned)
	}
	if err != nil {
		return manifest.ID{}, err
	}
	return c.WithNamespace(manifest.ID{APIVersion: gvk.GroupVersion().String(), Kind: gvk.Kind, Name: name}, namespace), nil
}

// Apply sends a server-side apply.
func (c *Cluster) Apply(ctx context.Context, body *unstructured.Unstructured, o metav1.ApplyOptions) (*unstructured.Unstructured, error) {
	resource, err := c.Resource(manifest.IDOf(body))
	if err != nil {
		return nil, err
	}
	return resource.Apply(ctx, body.GetName(), body, o)
}

// Patch sends a JSON Merge Patch. It has a field manager of its own, so that the Unit's next apply does not remove the fields, and they
// are no drift. An update by Helm's field manager would also count as a client-side apply.
func (c *Cluster) Patch(ctx context.Context, id manifest.ID, patch []byte) error {
	resource, err := c.Resource(id)
	if err != nil {
		return err
	}
	_, err = resource.Patch(ctx, id.Name, types.MergePatchType, patch, metav1.PatchOptions{FieldManager: "gitopsctr"})
	return err
}

// ValidateNew sends a dry run that creates the object, and returns the server's objection. It also works for an existing object,
// because the server validates the manifest before it checks that the name is free.
// clientSide accepts unknown fields, as a client-side apply does.
func (c *Cluster) ValidateNew(ctx context.Context, body *unstructured.Unstructured, clientSide bool) error {
	fieldValidation := metav1.FieldValidationStrict
	if clientSide {
		fieldValidation = metav1.FieldValidationWarn
	}
	resource, err := c.Resource(manifest.IDOf(body))
	if err != nil {
		return err
	}
	_, err = resource.Create(ctx, body, metav1.CreateOptions{DryRun: []string{metav1.DryRunAll}, FieldValidation: fieldValidation})
	if apierrors.IsAlreadyExists(err) {
		return nil
	}
	return err
}

// Delete deletes exactly this object, and not a later one of the same name.
func (c *Cluster) Delete(ctx context.Context, live *unstructured.Unstructured, dependents metav1.DeletionPropagation) error {
	id := manifest.IDOf(live)
	resource, err := c.servedResource(id)
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return Error("delete "+id.String(), err)
	}
	options := metav1.DeleteOptions{Preconditions: metav1.NewUIDPreconditions(string(live.GetUID())), PropagationPolicy: &dependents}
	if err := resource.Delete(ctx, id.Name, options); err != nil && !apierrors.IsNotFound(err) {
		return Error("delete "+id.String(), err)
	}
	return nil
}

// An Identity distinguishes clusters. It is "UID@SERVER": short hashes of the UID of the kube-system Namespace and of the
// server's address. UID is empty if the credentials cannot read that Namespace.
type Identity string

// Identify returns the cluster's identity.
func (c *Cluster) Identify(ctx context.Context) (Identity, error) {
	hash := func(text string) string { return document.SHA256Hex([]byte(text))[:10] }
	system, err := c.Dynamic.Resource(schema.GroupVersionResource{Version: "v1", Resource: "namespaces"}).
		Get(ctx, metav1.NamespaceSystem, metav1.GetOptions{})
	if apierrors.IsForbidden(err) || apierrors.IsNotFound(err) {
		return Identity("@" + hash(c.config.Host)), nil
	}
	if err != nil {
		return "", err
	}
	return Identity(hash(string(system.GetUID())) + "@" + hash(c.config.Host)), nil
}

// Same reports whether two identities name the same cluster. It compares the UIDs if both are known, and the addresses otherwise.
func (i Identity) Same(other Identity) bool {
	uid, server, _ := strings.Cut(string(i), "@")
	otherUID, otherServer, _ := strings.Cut(string(other), "@")
	if uid != "" && otherUID != "" {
		return uid == otherUID
	}
	return server == otherServer
}
