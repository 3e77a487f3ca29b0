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
func (f candidateFinder) withDeferred(ctx context.Context, all []*candidate) ([]*candidate, error) {
	deletesNothing := f.mode.Preserve || f.step == restore || f.step == install
	if f.cluster == nil || deletesNothing {
		return all, nil
	}
	labelled, err := f.listLabelled(ctx, all)
	if err != nil {
		return nil, err
	}
	for _, live := range labelled {
		id := manifest.IDOf(&live)
		isCandidate := slices.ContainsFunc(all, func(c *candidate) bool { return c.Key() == id.Key() })
		if isCandidate || !f.spec.owns(&live) || meantToBeKept(&live) {
			continue
		}
		// Plans show none of its content, because the revision that says which fields are secret may be gone.
		bare := &unstructured.Unstructured{}
		bare.SetGroupVersionKind(id.GVK())
		bare.SetNamespace(id.Namespace)
		bare.SetName(id.Name)
		all = append(all, &candidate{ID: id, last: bare})
	}
	return all, nil
}

// listLabelled returns the objects with deferredLabel in the namespaces of the release and of the candidates.
func (f candidateFinder) listLabelled(ctx context.Context, candidates []*candidate) (labelled []unstructured.Unstructured, _ error) {
	namespaces := []string{f.spec.Namespace}
	for _, c := range candidates {
		if c.Namespace != "" && !slices.Contains(namespaces, c.Namespace) {
			namespaces = append(namespaces, c.Namespace)
		}
	}
	for _, namespace := range namespaces {
		for _, kind := range []string{"ConfigMap", "Secret"} {
			found, err := f.cluster.ListReadable(ctx, manifest.ID{APIVersion: "v1", Kind: kind, Namespace: namespace}, deferredLabel)
			if err != nil {
				return nil, err
			}
			labelled = append(labelled, found...)
		}
	}
	return labelled, nil
}

// neededByJobs returns the Jobs that need objects which a step deletes. An uninstallation cannot leave a deletion to a later step.
func neededByJobs(ctx context.Context, c *cluster.Cluster, s step, effects []effect) (map[manifest.Key]inuse.Job, error) {
	if c == nil || s == uninstall {
		return nil, nil
	}
	var obsolete []manifest.ID
	for _, e := range effects {
		if e.Action == diff.Destroy && !e.indirect {
			obsolete = append(obsolete, e.ID)
		}
	}
	return inuse.ByJobs(ctx, c, obsolete)
}

// withJobNotes returns the effects with a note on each deletion that the step would defer at present.
func withJobNotes(effects []effect, needed map[manifest.Key]inuse.Job) []effect {
	noted := slices.Clone(effects)
	for i, e := range effects {
		if job, found := needed[e.Key()]; found {
			noted[i].Change = withNote(e.Change, job.Note())
		}
	}
	return noted
}

// withDeferrals returns the effects as a step has carried them out. The objects whose deletion it has deferred stay.
func withDeferrals(effects []effect, deferred map[manifest.Key]inuse.Job) []effect {
	done := slices.Clone(effects)
	for i, e := range effects {
		if job, found := deferred[e.Key()]; found && e.Action == diff.Destroy {
			done[i].Action = diff.Forget
			done[i].Notes = []string{"it stays, since " + job.Reason()}
		}
	}
	return done
}

// deferDeletions labels the obsolete objects that Jobs need, records them and returns them.
func (d *deployer) deferDeletions(ctx context.Context) (map[manifest.Key]inuse.Job, error) {
	const addLabel = `{"metadata": {"labels": {"` + deferredLabel + `": "true"}}}`
	needed, err := neededByJobs(ctx, d.cluster, d.preview.step, d.preview.effects)
	if err != nil {
		return nil, err
	}
	for _, e := range d.preview.effects {
		job, found := needed[e.Key()]
		if !found || e.Action != diff.Destroy {
			continue
		}
		if err := d.cluster.Patch(ctx, e.ID, []byte(addLabel)); err != nil && !apierrors.IsNotFound(err) {
			return nil, cluster.Error("label "+e.String(), err)
		}
		d.deferred[e.Key()] = job
		d.out.Warn("%s is no longer declared but stays in the cluster, since %s", e, job.Reason())
	}
	return needed, nil
}
