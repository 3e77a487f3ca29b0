package cluster

import (
	"context"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/discovery"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// Get returns an object, or nil if it or its type does not exist.
func (c *Cluster) Get(ctx context.Context, id manifest.ID) (*unstructured.Unstructured, error) {
	live, err := c.get(ctx, id)
	switch {
	case meta.IsNoMatchError(err):
		return nil, c.checkAvailable(id)
	case apierrors.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, Error("read "+id.String(), err)
	}
	return live, nil
}

// checkAvailable returns an error if the server has the API of an object, but cannot list its types, as when an aggregated API server is
// down. The object's type then looks unknown, although the object may exist.
func (c *Cluster) checkAvailable(id manifest.ID) error {
	_, _, err := c.discovery.ServerGroupsAndResources()
	failures, _ := discovery.GroupDiscoveryFailedErrorGroups(err) // nil for any other error
	api := id.GVK().GroupVersion()
	cause := failures[api]
	if cause == nil || apierrors.IsNotFound(cause) {
		return nil
	}
	return &driver.Error{Op: "read " + id.String(), Detail: "the API " + id.APIVersion + " is unavailable", Err: cause,
		Fix: "repair the server of the APIService " + api.Version + "." + api.Group + ", or delete that APIService if its server is gone for good"}
}

func (c *Cluster) get(ctx context.Context, id manifest.ID) (*unstructured.Unstructured, error) {
	resource, err := c.servedResource(id)
	if err != nil {
		return nil, err
	}
	return resource.Get(ctx, id.Name, metav1.GetOptions{})
}

// listThreshold is the number of objects of one type and namespace from which GetAll tries a list request.
const listThreshold = 16

// GetAll reads several objects and returns them by key. The entry of an object that does not exist is nil.
func (c *Cluster) GetAll(ctx context.Context, ids []manifest.ID) (map[manifest.Key]*unstructured.Unstructured, error) {
	collections := map[manifest.ID][]manifest.ID{}
	for _, id := range ids {
		collection := id
		collection.Name = ""
		collections[collection] = append(collections[collection], id)
	}
	found := make(map[manifest.Key]*unstructured.Unstructured, len(ids))
	var single []manifest.ID
	for _, wanted := range collections {
		byName := c.tryList(ctx, wanted)
		if byName == nil {
			single = append(single, wanted...)
		}
		for _, id := range wanted {
			found[id.Key()] = byName[id.Name]
		}
	}
	var mu sync.Mutex
	return found, Each(ctx, single, func(id manifest.ID) error {
		live, err := c.Get(ctx, id)
		mu.Lock()
		defer mu.Unlock()
		found[id.Key()] = live
		return err
	})
}

// tryList reads objects of one type and namespace with a single list request, and returns them by name. It returns nil if too few
// are wanted, if the request fails, or if the list is much longer than wanted. The caller then reads them one by one.
func (c *Cluster) tryList(ctx context.Context, wanted []manifest.ID) map[string]*unstructured.Unstructured {
	if len(wanted) < listThreshold {
		return nil
	}
	resource, err := c.servedResource(wanted[0])
	if err != nil {
		return nil
	}
	list, err := resource.List(ctx, metav1.ListOptions{Limit: int64(4 * len(wanted))})
	if err != nil || list.GetContinue() != "" {
		return nil
	}
	byName := make(map[string]*unstructured.Unstructured, len(list.Items))
	for i := range list.Items {
		byName[list.Items[i].GetName()] = &list.Items[i]
	}
	return byName
}

// ListReadable returns the objects that have the type and namespace of collection, and match a label selector. It returns none if the
// credentials cannot list them.
func (c *Cluster) ListReadable(ctx context.Context, collection manifest.ID, selector string) ([]unstructured.Unstructured, error) {
	op := "list the " + collection.Kind + "s in " + collection.Namespace
	resource, err := c.Resource(collection)
	if err != nil {
		return nil, Error(op, err)
	}
	list, err := resource.List(ctx, metav1.ListOptions{LabelSelector: selector})
	switch {
	case apierrors.IsForbidden(err):
		return nil, nil
	case err != nil:
		return nil, Error(op, err)
	}
	return list.Items, nil
}

// FinalState returns the last state of a deleted object, by watching its changes since the known state. It returns nil if the
// server does not allow the watch or no longer has those changes.
func (c *Cluster) FinalState(ctx context.Context, known *unstructured.Unstructured) *unstructured.Unstructured {
	resource, err := c.Resource(manifest.IDOf(known))
	if err != nil {
		return nil
	}
	events, err := resource.Watch(ctx,
		metav1.ListOptions{FieldSelector: "metadata.name=" + known.GetName(), ResourceVersion: known.GetResourceVersion()})
	if err != nil {
		return nil
	}
	defer events.Stop()
	for event := range events.ResultChan() {
		if final, ok := event.Object.(*unstructured.Unstructured); ok && event.Type == watch.Deleted {
			return final
		}
	}
	return nil
}

// SecretMetadata lists the Secrets of all namespaces that match a label selector, without their data.
func (c *Cluster) SecretMetadata(ctx context.Context, selector string) ([]metav1.PartialObjectMetadata, error) {
	list, err := c.metadata.Resource(schema.GroupVersionResource{Version: "v1", Resource: "secrets"}).List(ctx, metav1.ListOptions{LabelSelector: selector})
	if err != nil {
		return nil, err
	}
	return list.Items, nil
}

// Contents are the objects that the server deletes together with a Namespace or CustomResourceDefinition.
type Contents struct {
	Objects map[manifest.ID]metav1.Object
	// Partial is set if some types could not be listed.
	Partial bool
}

// Contents lists the metadata of the objects in a Namespace, or of the type that a CustomResourceDefinition defines.
func (c *Cluster) Contents(ctx context.Context, container *unstructured.Unstructured) (Contents, error) {
	id := manifest.IDOf(container)
	op := "list the contents of " + id.String()
	groups, err := c.discovery.ServerPreferredResources()
	if err != nil && !discovery.IsGroupDiscoveryFailedError(err) {
		return Contents{}, Error(op, err)
	}
	contents := Contents{Objects: map[manifest.ID]metav1.Object{}, Partial: err != nil && id.IsNamespace()}
	namespace := metav1.NamespaceAll
	if id.IsNamespace() {
		namespace = id.Name
	}
	var types []meta.RESTMapping
	for _, group := range discovery.FilteredBy(discovery.SupportsAllVerbs{Verbs: []string{"list", "delete"}}, groups) {
		for _, r := range group.APIResources {
			gvk := schema.FromAPIVersionAndKind(group.GroupVersion, r.Kind)
			inNamespace := id.IsNamespace() && r.Namespaced && r.Name != "events"
			if inNamespace || gvk.GroupKind() == manifest.DefinedKind(container) {
				types = append(types, meta.RESTMapping{GroupVersionKind: gvk, Resource: gvk.GroupVersion().WithResource(r.Name)})
			}
		}
	}
	var mu sync.Mutex
	err = Each(ctx, types, func(t meta.RESTMapping) error {
		list, err := c.metadata.Resource(t.Resource).Namespace(namespace).List(ctx, metav1.ListOptions{})
		mu.Lock()
		defer mu.Unlock()
		switch {
		case apierrors.IsForbidden(err):
			contents.Partial = true
		case apierrors.IsNotFound(err): // the type was just deleted
		case err != nil:
			return Error(op, err)
		default:
			apiVersion, kind := t.GroupVersionKind.ToAPIVersionAndKind()
			for _, item := range list.Items {
				contents.Objects[manifest.ID{APIVersion: apiVersion, Kind: kind, Namespace: item.Namespace, Name: item.Name}] = &item
			}
		}
		return nil
	})
	return contents, err
}

// parallel is the number of concurrent requests of one Unit.
const parallel = 8

// Each calls do for the items concurrently, starting them in order. After a failure it starts no more and returns all errors.
func Each[T any](ctx context.Context, items []T, do func(T) error) error {
	var group sync.WaitGroup
	slots := make(chan struct{}, parallel)
	failures := make([]error, len(items))
	healthy, fail := context.WithCancel(ctx)
	defer fail()
	for i, item := range items {
		slots <- struct{}{}
		if healthy.Err() != nil {
			break
		}
		group.Go(func() {
			defer func() { <-slots }()
			failures[i] = do(item)
			if failures[i] != nil {
				fail()
			}
		})
	}
	group.Wait()
	if err := Join(failures); err != nil || ctx.Err() == nil {
		return err
	}
	return &driver.Error{Op: "deliver the manifests", Err: context.Cause(ctx)}
}
