package helm

import (
	"context"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/inuse"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// This file defers the deletion of a ConfigMap or Secret that an unfinished Job needs (see package inuse). Helm's new revision no longer
// has the object, so a label on it records the deletion for a later step.

const deferredLabel = "gitopsctr.io/deletion-deferred"

// withDeferred adds a removal to the candidates for each object whose deletion an earlier step has deferred. A drift repair deletes
// nothing, so it leaves them.
func (c *comparer) withDeferred(ctx context.Context, all []*effect) ([]*effect, error) {
	if c.cluster == nil || c.preserves || c.intent.step == restore || c.intent.step == install {
		return all, nil
	}
	labelled, err := c.listLabelled(ctx, all)
	if err != nil {
		return nil, err
	}
	for _, live := range labelled {
		id := manifest.IDOf(&live)
		isCandidate := slices.ContainsFunc(all, func(e *effect) bool { return e.Key() == id.Key() })
		if isCandidate || !c.spec.owns(&live) || meantToBeKept(&live) {
			continue
		}
		// Plans show none of its content, because the revision that says which fields are secret may be gone.
		bare := &unstructured.Unstructured{}
		bare.SetGroupVersionKind(id.GVK())
		bare.SetNamespace(id.Namespace)
		bare.SetName(id.Name)
		all = append(all, &effect{Change: diff.Change{ID: id, Before: bare}, deferred: true})
	}
	return all, nil
}

// listLabelled returns the objects with deferredLabel in the namespaces of the release and of the candidates.
func (c *comparer) listLabelled(ctx context.Context, candidates []*effect) (labelled []unstructured.Unstructured, _ error) {
	namespaces := []string{c.spec.Namespace}
	for _, e := range candidates {
		if e.Namespace != "" && !slices.Contains(namespaces, e.Namespace) {
			namespaces = append(namespaces, e.Namespace)
		}
	}
	for _, namespace := range namespaces {
		for _, kind := range []string{"ConfigMap", "Secret"} {
			found, err := c.cluster.ListReadable(ctx, manifest.ID{APIVersion: "v1", Kind: kind, Namespace: namespace}, deferredLabel)
			if err != nil {
				return nil, err
			}
			labelled = append(labelled, found...)
		}
	}
	return labelled, nil
}

// neededByJobs returns the Jobs that need objects which the step deletes. An uninstallation cannot leave a deletion to a later step.
func (in *intent) neededByJobs(ctx context.Context, c *cluster.Cluster) (map[manifest.Key]inuse.Job, error) {
	if c == nil || in.step == uninstall {
		return nil, nil
	}
	var obsolete []manifest.ID
	for _, e := range in.effects {
		if e.Action == diff.Destroy && !e.indirect {
			obsolete = append(obsolete, e.ID)
		}
	}
	return inuse.ByJobs(ctx, c, obsolete)
}

// noteJobs notes the deletions that the step would defer at present.
func (c *comparer) noteJobs(ctx context.Context) {
	needed, _ := c.intent.neededByJobs(ctx, c.cluster) // deferDeletions reports the error if it persists
	for i := range c.intent.effects {
		e := &c.intent.effects[i]
		if job, found := needed[e.Key()]; found {
			e.Notes = append(e.Notes, job.Note())
		}
	}
}

// deferDeletions labels the obsolete objects that Jobs need, changes their effects so that they stay, and returns them.
func (d *deployer) deferDeletions(ctx context.Context) (map[manifest.Key]inuse.Job, error) {
	const addLabel = `{"metadata": {"labels": {"` + deferredLabel + `": "true"}}}`
	needed, err := d.intent.neededByJobs(ctx, d.cluster)
	if err != nil {
		return nil, err
	}
	for i := range d.intent.effects {
		e := &d.intent.effects[i]
		job, found := needed[e.Key()]
		if !found || e.Action != diff.Destroy {
			continue
		}
		if err := d.cluster.Patch(ctx, e.ID, []byte(addLabel)); err != nil && !apierrors.IsNotFound(err) {
			return nil, cluster.Error("label "+e.String(), err)
		}
		e.Action = diff.Forget
		e.Notes = []string{"it stays, since " + job.Reason()}
		d.out.Warn("%s is no longer declared but stays in the cluster, since %s", e, job.Reason())
	}
	return needed, nil
}
