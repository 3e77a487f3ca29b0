package helm

import (
	"fmt"
	"slices"
	"time"

	"helm.sh/helm/v4/pkg/kube"
	"k8s.io/cli-runtime/pkg/resource"
	"k8s.io/client-go/kubernetes/scheme"
	kstatus "sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/rollout"
)

// An observingWaiter adds the causes of a failing rollout or hook to Helm's waits. It reads them before the wait returns, because
// Helm may then delete a failed hook with its pods.
type observingWaiter struct {
	kube.Waiter
	client writingClient
}

// GetWaiterWithOptions implements kube.InterfaceWaitOptions, which Helm's actions prefer to GetWaiter.
func (c writingClient) GetWaiterWithOptions(strategy kube.WaitStrategy, options ...kube.WaitOption) (kube.Waiter, error) {
	waiter, err := c.Client.GetWaiterWithOptions(strategy, options...)
	return observingWaiter{waiter, c}, err
}

func (w observingWaiter) Wait(objects kube.ResourceList, timeout time.Duration) error {
	objects = w.awaited(objects)
	return w.observe(objects, func() error { return w.Waiter.Wait(objects, timeout) })
}

func (w observingWaiter) WaitWithJobs(objects kube.ResourceList, timeout time.Duration) error {
	objects = w.awaited(objects)
	return w.observe(objects, func() error { return w.Waiter.WaitWithJobs(objects, timeout) })
}

func (w observingWaiter) WatchUntilReady(objects kube.ResourceList, timeout time.Duration) error {
	return w.observe(objects, func() error { return w.Waiter.WatchUntilReady(objects, timeout) })
}

func (w observingWaiter) observe(objects kube.ResourceList, wait func() error) error {
	c := w.client
	var ids []manifest.ID
	for _, info := range objects {
		ids = append(ids, c.idOf(info))
	}
	log := func(line string) { c.out.log("%s", c.out.secrets.redactError(line)) }
	causes, err := rollout.Observe(c.ctx, c.liveRelease.cluster, ids, log, wait)
	if err != nil {
		return fmt.Errorf("%w%s", err, causes)
	}
	return nil
}

// awaited returns the objects without those that stay unready.
func (w observingWaiter) awaited(objects kube.ResourceList) kube.ResourceList {
	return objects.Filter(func(info *resource.Info) bool { return !slices.Contains(w.client.unready, w.client.idOf(info)) })
}

// staysUnready reports whether the object is a custom resource that is not ready, and that the step changes at most in its metadata, where
// charts put their version. Waiting for it would fail every upgrade and every rollback.
//
// It must also be as in the deployed revision. Otherwise an upgrade that has broken it would succeed when it is repeated.
func (e *effect) staysUnready() bool {
	isCustom := !scheme.Scheme.IsGroupRegistered(e.GVK().Group) && !e.IsCRD()
	if !isCustom || e.next == nil || e.stored == nil || e.live == nil || e.left {
		return false
	}
	result, err := kstatus.Compute(e.live)
	isReady := err == nil && result.Status == kstatus.CurrentStatus
	if isReady || e.live.GetDeletionTimestamp() != nil { // one that is being deleted does not stay
		return false
	}
	return !e.ChangesContent() && !diff.Between(e.ID, e.stored.Content, e.next.Content).ChangesContent()
}

// warnAboutUnready names the objects that the step does not wait for.
func (o *operation) warnAboutUnready(in *intent) {
	if in.idle() {
		return
	}
	for _, id := range in.unready {
		o.out.warn("%s is not ready; the deployment does not change it, and so does not wait for it", id)
	}
}
