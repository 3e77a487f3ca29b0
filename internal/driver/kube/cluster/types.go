package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"github.com/gitopsctr/gitopsctr/internal/base/retry"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

var typePolling = retry.Policy{Delay: 50 * time.Millisecond, MaxDelay: 2 * time.Second}

// AwaitType waits until all versions of an applied CustomResourceDefinition can be used, and updates the cached types. The server
// lists a type only some time after its definition is established.
func (c *Cluster) AwaitType(ctx context.Context, crd manifest.ID, timeout time.Duration) error {
	op := "wait for " + crd.String() + " to be served"
	deadline := time.Now().Add(timeout)
	err := typePolling.Do(ctx, func() error {
		err := c.checkType(ctx, crd)
		switch {
		case err == nil, errors.Is(err, errRejectedType), IsDenied(err):
			return err
		case time.Now().After(deadline):
			return fmt.Errorf("not within %s: %w", timeout, err)
		}
		return retry.Transient(err) // the wait also survives a restart of the server
	})
	if err == nil {
		return nil
	}
	if ctx.Err() != nil {
		return &driver.Error{Op: op, Err: context.Cause(ctx)}
	}
	return &driver.Error{Op: op, Detail: err.Error(), Err: err}
}

// errRejectedType means that the server has rejected a CustomResourceDefinition, so waiting will not help.
var errRejectedType = errors.New("it has failed")

// checkType returns the reason why the type of a definition cannot be used, or nil.
func (c *Cluster) checkType(ctx context.Context, crd manifest.ID) error {
	live, err := c.Get(ctx, crd)
	if err != nil {
		return err
	}
	if live == nil {
		return errors.New("it does not exist")
	}
	state, err := status.Compute(live)
	switch {
	case err != nil:
		return err
	case state.Status == status.FailedStatus:
		return fmt.Errorf("%w: %s", errRejectedType, state.Message)
	case state.Status != status.CurrentStatus:
		return errors.New(state.Message)
	case c.checkListed(live) == nil:
		return nil
	}
	if err := c.Discover(); err != nil {
		return err
	}
	return c.checkListed(live)
}

// checkListed returns an error if the cached types lack a version of a definition.
func (c *Cluster) checkListed(crd *unstructured.Unstructured) error {
	kind := manifest.DefinedKind(crd)
	for _, version := range manifest.ServedVersions(crd) {
		if _, err := c.Resource(manifest.ID{APIVersion: kind.Group + "/" + version, Kind: kind.Kind}); err != nil {
			return fmt.Errorf("the server does not list its version %s", version)
		}
	}
	return nil
}
