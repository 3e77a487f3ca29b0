package helm

import (
	"context"

	"helm.sh/helm/v4/pkg/kube"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/rollout"
)

// findLeftoverHooks warns about the Jobs and Pods of earlier runs that keep hooks from running, and adds them to the intent. They do not
// fail a plan, because a TTL or an earlier hook may still delete them.
func (c *comparer) findLeftoverHooks(ctx context.Context) {
	c.intent.leftovers = nil
	for _, hook := range c.intent.rendering.hooksOf(c.intent.step) {
		if c.cluster == nil || !rollout.MayMeetLeftover(hook.Object) {
			continue
		}
		live, _ := c.cluster.Get(ctx, hook.ID) // without it, only the warning is missing
		if err := rollout.CheckLeftover(hook.Object, live); err != nil {
			c.out.Warn("%v", err)
			c.intent.leftovers = append(c.intent.leftovers, live)
		}
	}
}

// Create is Helm's, with a plain error for a hook that meets such a leftover. Helm creates one hook at a time.
func (c writingClient) Create(objects kube.ResourceList, options ...kube.ClientCreateOption) (*kube.Result, error) {
	result, err := c.Client.Create(objects, options...)
	if err == nil || len(objects) != 1 {
		return result, err
	}
	if content, ok := objects[0].Object.(*unstructured.Unstructured); ok {
		err = rollout.ExplainHookError(manifest.Object{ID: c.idOf(objects[0]), Content: content}, err)
	}
	return result, err
}
