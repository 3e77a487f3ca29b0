package helm

import (
	"context"

	"helm.sh/helm/v4/pkg/kube"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
)

// deleteMissed deletes the objects that the preview planned to delete and that Helm has missed. It must run before Helm records
// success or purges the history, because no later run would find them.
//
// Helm skips an object that it fails to read. It finds obsolete objects by comparing with a single earlier revision, so it also misses
// those that only a failed revision created, those whose stored manifest has an API version that the cluster no longer serves, and those
// whose deletion an earlier step has deferred.
func (d *deployer) deleteMissed(ctx context.Context) error {
	for _, e := range d.preview.effects {
		_, isDeferred := d.deferred[e.Key()]
		isPlanned := e.Action == diff.Destroy && !e.indirect
		if !isPlanned || isDeferred || d.deleted[e.Key()] {
			continue
		}
		live, err := d.cluster.Get(ctx, e.ID)
		if err != nil {
			return err
		}
		if !d.spec.isStillObsolete(e.live, live) {
			continue
		}
		if err := d.cluster.Delete(ctx, live, metav1.DeletePropagationBackground); err != nil {
			return err
		}
	}
	return nil
}

// isStillObsolete reports whether an object that the preview planned to delete has yet to be deleted. A hook or another deployer may have
// changed it since. live is its present state, or nil.
func (s spec) isStillObsolete(previewed, live *unstructured.Unstructured) bool {
	if live == nil || live.GetUID() != previewed.GetUID() || live.GetDeletionTimestamp() != nil {
		return false
	}
	isDisowned := s.owns(previewed) && !s.owns(live)
	return !isDisowned && s.newOwner(live) == "" && !meantToBeKept(live)
}

// Delete is Helm's Delete, and records the deleted objects.
func (c writingClient) Delete(objects kube.ResourceList, policy metav1.DeletionPropagation) (*kube.Result, []error) {
	result, errs := c.Client.Delete(objects, policy)
	c.recordDeleted(result)
	return result, errs
}

// recordDeleted records the objects that Helm has deleted. result may be nil.
func (c writingClient) recordDeleted(result *kube.Result) {
	if result == nil {
		return
	}
	for _, info := range result.Deleted {
		c.deleted[c.idOf(info).Key()] = true
	}
}
