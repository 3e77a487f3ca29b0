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
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/rollout"
)

// A writingClient is the Kubernetes client that Helm's actions use. It lets a writer adapt each manifest before Helm applies it.
type writingClient struct {
	*kube.Client
	*deployer
	// ctx is the action's context. It is stored because the methods of Helm's interface take none.
	ctx context.Context
}

// Build parses manifests as Helm's client does, but skips two kinds of objects. One is a stored object whose type the cluster no
// longer serves, for which Helm would refuse to upgrade or uninstall. The other is an object that has moved to another release or
// Unit.
func (c writingClient) Build(manifests io.Reader, validate bool) (kube.ResourceList, error) {
	objects, err := c.Client.Build(manifests, validate)
	objects = objects.Filter(func(info *resource.Info) bool { return !slices.Contains(c.preview.left, c.idOf(info).Key()) })
	return objects, utilerrors.FilterOut(err, c.isAboutDroppedType)
}

// isAboutDroppedType reports whether err says that the cluster lacks a type that only stored manifests use.
func (c writingClient) isAboutDroppedType(err error) bool {
	missing, ok := errors.AsType[*meta.NoKindMatchError](err)
	isDropped := func(version string) bool { return c.preview.writer.dropped[missing.GroupKind.WithVersion(version)] }
	return ok && slices.ContainsFunc(missing.SearchedVersions, isDropped)
}

// Update prepares the write of each object that exists, and then lets Helm send them. targets are the manifests to apply. originals
// are those of the earlier revision, from which Helm learns which objects and fields to remove.
func (c writingClient) Update(originals, targets kube.ResourceList, options ...kube.ClientUpdateOption) (*kube.Result, error) {
	if err := c.afterHooks(c.ctx); err != nil {
		return &kube.Result{}, err
	}
	replaced := make(kube.ResourceList, len(targets))
	err := cluster.Each(c.ctx, indexesOf(targets), func(i int) (err error) {
		replaced[i], err = c.prepareTarget(targets[i])
		return err
	})
	if err != nil {
		return &kube.Result{}, err
	}
	if originals, err = c.withoutMoved(originals, targets); err != nil {
		return &kube.Result{}, err
	}
	originals = originals.Filter(func(info *resource.Info) bool { return !slices.Contains(c.preview.spared, c.idOf(info).Key()) })
	for _, original := range replaced {
		if original != nil { // put it before the stored manifest, because Helm uses the first original of an object
			originals = append(kube.ResourceList{original}, originals...)
		}
	}
	threeWay := kube.ClientUpdateOptionThreeWayMergeForUnstructured(!c.preview.writer.serverSide)
	return c.updateAndPrune(originals, targets, append(options, threeWay))
}

// updateAndPrune is Helm's Update, except that it deletes obsolete ConfigMaps and Secrets last, and only if no Job needs them. Until the
// writes are done, a CronJob may start another Job with the old ones.
func (c writingClient) updateAndPrune(originals, targets kube.ResourceList, options []kube.ClientUpdateOption) (*kube.Result, error) {
	settings := originals.Difference(targets).Filter(func(info *resource.Info) bool { return c.idOf(info).IsSettings() })
	result, err := c.Client.Update(originals.Difference(settings), targets, options...)
	c.recordDeleted(result)
	if err != nil {
		return result, err
	}
	needed, err := c.deferDeletions(c.ctx)
	if err != nil {
		return result, err
	}
	unused := settings.Filter(func(info *resource.Info) bool { return needed[c.idOf(info).Key()] == "" })
	pruned, err := c.Client.Update(unused, nil, options...)
	c.recordDeleted(pruned)
	return result, err
}

// prepareTarget adapts the manifest of an existing object in place, and takes over its fields if needed. For a client-side apply,
// it returns the original that Helm must compare the manifest with. Otherwise it returns nil.
func (c writingClient) prepareTarget(target *resource.Info) (original *resource.Info, _ error) {
	content, ok := target.Object.(*unstructured.Unstructured)
	if !ok {
		return nil, fmt.Errorf("Helm has built a %T", target.Object)
	}
	obj := manifest.Object{ID: manifest.IDOf(content), Content: content}
	live, err := c.cluster.Get(c.ctx, obj.ID)
	if err != nil || live == nil {
		return nil, err
	}
	w := c.preview.writer.prepare(c.ctx, obj.Body(), live)
	target.Object = w.body
	if w.original != nil {
		copied := *target
		copied.Object = w.original
		original = &copied
	}
	if !w.takeover.Needed() {
		return original, nil
	}
	return original, w.takeover.Execute(c.ctx, c.cluster, obj.ID)
}

// withoutMoved removes the objects that Helm would delete, and that another release has taken over since the preview.
func (c writingClient) withoutMoved(originals, targets kube.ResourceList) (kube.ResourceList, error) {
	var moved kube.ResourceList
	for _, info := range originals.Difference(targets) {
		live, err := c.cluster.Get(c.ctx, c.idOf(info))
		if err != nil {
			return nil, err
		}
		if live != nil && c.spec.newOwner(live) != "" {
			moved = append(moved, info)
		}
	}
	return originals.Difference(moved), nil
}

func (c writingClient) idOf(info *resource.Info) manifest.ID {
	apiVersion, kind := info.Mapping.GroupVersionKind.ToAPIVersionAndKind()
	return c.parser.place(manifest.ID{APIVersion: apiVersion, Kind: kind, Namespace: info.Namespace, Name: info.Name})
}

// Create is Helm's, with a plain error for a hook that meets the Job or Pod of an earlier run. Helm creates one hook at a time.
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
