package delivery

import (
	"cmp"
	"context"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// versions returns the history of the Unit's manifests. It is read from Git at the first call.
func (d *destination) versions() managed.History {
	var once sync.Once
	var all map[manifest.Key][]managed.Version
	return func(ctx context.Context, key manifest.Key) []managed.Version {
		once.Do(func() { all = d.readVersions(ctx) })
		return all[key]
	}
}

func (d *destination) readVersions(ctx context.Context) map[manifest.Key][]managed.Version {
	changesNothing := d.history.digest == d.spec.Materialization.Digest && !d.unit.Mode.Approximate && !d.unit.Previous.Dirty
	if changesNothing {
		return nil
	}
	namespace := cmp.Or(d.spec.Delivery.Namespace, d.cluster.Namespace)
	all := map[manifest.Key][]managed.Version{}
	payloads := d.unit.History.Payloads(ctx)
	attempts := d.countAttempts(payloads)
	for i, payload := range payloads {
		objects, _ := manifest.Read(payload.Files) // an unreadable payload was never applied
		for _, o := range objects {
			o.ID = d.cluster.WithNamespace(o.ID, namespace)
			all[o.Key()] = append(all[o.Key()], managed.Version{Body: o.Body(), Deployed: payload.Digest == d.history.digest, Attempted: i < attempts})
		}
	}
	return all
}

// countAttempts returns how many of the newest payloads were published since the delivered one, if any run since has failed. The very
// newest may have the delivered digest again, because it is the rollback or revert of the others.
func (d *destination) countAttempts(payloads []driver.PublishedPayload) int {
	if !d.unit.Previous.Dirty {
		return 0
	}
	if d.history.digest == "" {
		return len(payloads)
	}
	for i, payload := range payloads {
		if i > 0 && payload.Digest == d.history.digest {
			return i
		}
	}
	return 0
}

// deployedObjects returns the objects and hooks of the last complete delivery, or none if its payload is unavailable. It may fetch.
func (d *destination) deployedObjects(ctx context.Context) manifest.Objects {
	for _, payload := range d.unit.History.Payloads(ctx) {
		if payload.Digest == d.history.digest {
			objects, _ := manifest.Read(payload.Files) // it was read when it was applied
			return objects
		}
	}
	return nil
}
