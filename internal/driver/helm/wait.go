package helm

import (
	"fmt"
	"time"

	"helm.sh/helm/v4/pkg/kube"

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
	return w.observe(objects, func() error { return w.Waiter.Wait(objects, timeout) })
}

func (w observingWaiter) WaitWithJobs(objects kube.ResourceList, timeout time.Duration) error {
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
