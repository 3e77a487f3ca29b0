package helm

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"helm.sh/helm/v4/pkg/kube"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	utilerrors "k8s.io/apimachinery/pkg/util/errors"
	"k8s.io/cli-runtime/pkg/resource"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A writingClient is the client of Helm's actions. It passes their manifests through a writer.
type writingClient struct {
	*kube.Client
	// ctx is that of the action. Helm's interface has none.
	ctx    context.Context
	site   *site
	writer *writer
}

// Build skips the stored objects whose type the cluster no longer serves, for which Helm refuses to upgrade or uninstall. It also
// skips the objects that have moved to another release or Unit.
func (c writingClient) Build(manifests io.Reader, validate bool) (kube.ResourceList, error) {
	objects, err := c.Client.Build(manifests, validate)
	objects = objects.Filter(func(info *resource.Info) bool { return !c.writer.left[c.idOf(info).Key()] })
	return objects, utilerrors.FilterOut(err, func(err error) bool {
		missing, ok := errors.AsType[*meta.NoKindMatchError](err)
		return ok && slices.ContainsFunc(missing.SearchedVersions, func(v string) bool { return c.writer.dropped[missing.GroupKind.WithVersion(v)] })
	})
}

// Update prepares the write of each object that exists, and then lets Helm send them.
func (c writingClient) Update(originals, targets kube.ResourceList, options ...kube.ClientUpdateOption) (*kube.Result, error) {
	replaced := make(kube.ResourceList, len(targets))
	indexes := make([]int, len(targets))
	for i := range indexes {
		indexes[i] = i
	}
	err := cluster.Each(c.ctx, indexes, func(i int) error {
		content, ok := targets[i].Object.(*unstructured.Unstructured)
		if !ok {
			return fmt.Errorf("Helm has built a %T", targets[i].Object)
		}
		b := manifest.Object{ID: manifest.IDOf(content), Content: content}
		live, err := c.site.cluster.Get(c.ctx, b.ID)
		if err != nil || live == nil {
			return err
		}
		w := c.writer.prepare(c.ctx, b.Body(), live)
		if targets[i].Object = w.body; w.original != nil {
			original := *targets[i]
			original.Object, replaced[i] = w.original, &original
		}
		if !w.takeover.Needed() {
			return nil
		}
		return w.takeover.Execute(c.ctx, c.site.cluster, b.ID)
	})
	if err != nil {
		return &kube.Result{}, err
	}
	if originals, err = c.withoutMoved(originals, targets); err != nil {
		return &kube.Result{}, err
	}
	for _, original := range replaced {
		if original != nil { // Helm uses the first match
			originals = append(kube.ResourceList{original}, originals...)
		}
	}
	return c.Client.Update(originals, targets, append(options, kube.ClientUpdateOptionThreeWayMergeForUnstructured(!c.writer.serverSide))...)
}

// withoutMoved removes the objects that Helm would delete, and that another release has taken over since the preview.
func (c writingClient) withoutMoved(originals, targets kube.ResourceList) (kube.ResourceList, error) {
	var moved kube.ResourceList
	for _, info := range originals.Difference(targets) {
		live, err := c.site.cluster.Get(c.ctx, c.idOf(info))
		if err != nil {
			return nil, err
		}
		if live != nil && c.site.spec.newOwner(live) != "" {
			moved = append(moved, info)
		}
	}
	return originals.Difference(moved), nil
}

func (c writingClient) idOf(info *resource.Info) manifest.ID {
	apiVersion, kind := info.Mapping.GroupVersionKind.ToAPIVersionAndKind()
	return c.site.place(manifest.ID{APIVersion: apiVersion, Kind: kind, Namespace: info.Namespace, Name: info.Name})
}
