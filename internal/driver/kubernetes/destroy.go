package kubernetes

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

var _ driver.Destroyer = (*Driver)(nil)

// goneTimeout is how long the objects of a deleted Unit may take to go: finalizers of load balancers and volumes need minutes.
const goneTimeout = 10 * time.Minute

// Destroy removes what the last Receipt says was applied, when Options.DeleteObjects lets it; otherwise the Unit waits for people.
// A Unit that Argo CD delivers is torn down when its Application is gone.
func (d *Driver) Destroy(ctx context.Context, u driver.Unit) (*document.Node, error) {
	delivery := u.Spec.Get("delivery")
	if delivery.Get("mode").Str() == "external" {
		if delivery.Get("observer").IsNull() {
			return nil, driver.ErrUnsupported
		}
		return d.absent(ctx, u)
	}
	if !d.options.DeleteObjects {
		return nil, driver.ErrUnsupported
	}
	c, err := d.connect(delivery.Get("kubeContext").Str(), "/delivery/kubeContext")
	if err != nil {
		return nil, err
	}
	applied, err := inventoryOf(u.Previous)
	if err != nil {
		return nil, err
	}
	for i, id := range applied {
		applied[i] = c.served(id)
	}
	// Definitions and namespaces last: with them goes everything of them, and what others have there would go too early.
	slices.SortStableFunc(applied, func(a, b identity) int { return int(b.phase()) - int(a.phase()) })
	if err := d.prune(ctx, c, u, applied); err != nil {
		return nil, err
	}
	for _, id := range applied {
		if err := c.untilGone(ctx, u, id); err != nil {
			return nil, err
		}
	}
	return document.NewMap(document.NewField("objects", document.NewInt(int64(len(applied))))), nil
}

// untilGone waits until a deleted object does not exist any more.
func (c *cluster) untilGone(ctx context.Context, u driver.Unit, id identity) error {
	told := false
	err := wait.PollUntilContextTimeout(ctx, time.Second, goneTimeout, true, func(ctx context.Context) (bool, error) {
		live, err := c.get(ctx, id)
		if err != nil || live == nil || live.GetDeletionTimestamp() == nil {
			return true, err
		}
		if !told {
			say(u, "waiting until %s is gone: its finalizers are %v", id, live.GetFinalizers())
			told = true
		}
		return false, nil
	})
	if err != nil {
		return clusterError("delete "+id.String(), err)
	}
	return nil
}
