package helm

import (
	"context"
	"reflect"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/kube"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// An effect is the change that a step makes to one object.
//
// It compares the stored manifest with the new one, so it does not depend on the server's defaults and a plan matches its apply.
// Only an object that has drifted, or that the release does not have yet, is compared with a dry run.
type effect struct {
	diff.Change
	// next is the new manifest, and stored that of the deployed revision. Either may be absent.
	next, stored *object
	live         *unstructured.Unstructured
	// sensitive lists the fields that depend on a secret in any of these states.
	sensitive []string
	// shared marks an object that Helm applies without owning it: the namespace, or a definition from crds/.
	shared bool
	// foreign marks an existing object that does not belong to the release yet.
	foreign bool
	// conflict is the error of an apply that does not force conflicts.
	conflict error
}

// effectsOf compares the objects of an intent with the release and with the cluster.
func (o *operation) effectsOf(ctx context.Context, in *intent) ([]effect, error) {
	all, err := o.candidates(in)
	if err != nil {
		return nil, err
	}
	if o.cluster != nil {
		err = cluster.Each(ctx, all, func(e *effect) (err error) {
			if e.next == nil || e.next.hook == "" || e.IsVolume() || e.IsNamespace() {
				if e.live, err = o.cluster.Get(ctx, e.ID); err != nil {
					return err
				}
			}
			return o.compare(ctx, in, e)
		})
	} else {
		for _, e := range all {
			e.compareManifests()
		}
	}
	var effects []effect
	for _, e := range all {
		if e.Action != diff.None || e.After != nil && len(e.next.unknown) > 0 {
			effects = append(effects, *e)
		}
	}
	return effects, err
}

// candidates lists every object that the step may touch.
func (o *operation) candidates(in *intent) (all []*effect, _ error) {
	byKey := map[manifest.Key]*effect{}
	add := func(objects []object, shared bool) {
		for _, b := range objects {
			e := &effect{Change: diff.Change{ID: b.ID}, next: &b, shared: shared, sensitive: b.sensitive}
			if all = append(all, e); b.hook == "" {
				byKey[b.Key()] = e
			}
		}
	}
	if in.step == install && o.spec.CreateNamespace {
		namespace, err := o.objectsOf("{apiVersion: v1, kind: Namespace, metadata: {name: '" + o.spec.Namespace + "'}}")
		if err != nil {
			return nil, err
		}
		add(namespace, true)
	}
	if o.appliesCRDs(in.step) {
		add(in.rendering.crds, true)
	}
	add(in.rendering.objects, false)
	add(in.rendering.hooksOf(in.step), false)
	for _, revision := range slices.Backward(o.history.live()) {
		stored, err := o.read(revision)
		if err != nil {
			return nil, err
		}
		for _, b := range stored.objects {
			e := byKey[b.Key()]
			if e == nil {
				e = &effect{Change: diff.Change{ID: b.ID}}
				all, byKey[b.Key()] = append(all, e), e
			}
			if e.sensitive = slices.Concat(e.sensitive, b.sensitive); e.next == nil {
				e.Before = b.Body()
			}
			if revision == o.history.current() {
				e.stored = &b
			}
		}
	}
	return all, nil
}

// compareManifests sets the change from the stored manifest to the next one.
func (e *effect) compareManifests() {
	switch {
	case e.next == nil:
		e.remove(e.Before)
	case e.stored == nil:
		if e.Change = diff.Between(e.ID, nil, e.next.Body()); e.next.hook != "" {
			e.Notes = []string{e.next.hook + " hook"}
		}
	case e.stored.Content != e.next.Content || len(e.next.unknown) > 0:
		e.Change = diff.Between(e.ID, e.stored.Body(), e.next.Body())
	}
}

// remove deletes the object, unless the given state of it has the resource policy keep.
func (e *effect) remove(state *unstructured.Unstructured) {
	switch e.Action = diff.Destroy; {
	case strings.EqualFold(strings.TrimSpace(state.GetAnnotations()[kube.ResourcePolicyAnno]), kube.KeepPolicy):
		e.Action, e.Notes = diff.Forget, []string{kube.ResourcePolicyAnno + ": keep"}
	case e.Cascades():
		e.Notes = []string{"with all its objects"}
	}
}

// compare sets the change to an object whose live state is known.
func (o *operation) compare(ctx context.Context, in *intent, e *effect) error {
	switch {
	case e.next == nil:
		o.compareRemoval(in, e)
		return nil
	case e.next.hook != "":
		if e.compareManifests(); e.live != nil && e.next.HasPolicy(manifest.BeforeCreation) {
			e.Action = diff.Replace // the data in it is lost
		}
		return nil
	case e.live == nil:
		if in.step != restore || !manifest.SelfDeleting(e.next.Content) {
			e.Change = diff.Between(e.ID, nil, e.next.Body())
		}
		return nil
	case e.shared && (e.IsNamespace() || holds(e.live.Object, e.next.Body().Object)):
		return nil
	}
	if e.foreign = e.stored == nil && !o.spec.owns(e.live); e.foreign && !e.shared && !o.spec.TakeOwnership {
		return &driver.Error{Op: "deploy " + e.String(), Detail: "it exists and does not belong to " + o.spec.String(),
			Fix: "remove it from its current owner, or set takeOwnership to true to adopt it"}
	}
	if e.stored != nil && !o.drifted(ctx, in, e) {
		e.compareManifests()
		return nil
	}
	return o.compareLive(ctx, in, e)
}

// compareRemoval follows Helm: an upgrade reads the resource policy from the live object and deletes whoever owns it now; an
// uninstallation reads it from the manifest, and leaves the objects of others.
func (o *operation) compareRemoval(in *intent, e *effect) {
	switch {
	case e.live == nil, !o.spec.owns(e.live) && (in.step == uninstall || e.stored == nil):
	case in.step == uninstall:
		e.remove(e.Before)
	default:
		e.remove(e.live)
	}
}

// holds reports whether a live value has everything that a manifest sets. The server drops empty values. It also rewrites
// some, such as quantities, so false proves nothing.
func holds(live, wanted any) bool {
	switch wanted := wanted.(type) {
	case nil:
		return true
	case tree:
		fields, _ := live.(tree)
		for key, value := range wanted {
			if !holds(fields[key], value) {
				return false
			}
		}
		return true
	case []any:
		items, _ := live.([]any)
		return slices.EqualFunc(items, wanted, holds)
	}
	return live == wanted || live == nil && reflect.ValueOf(wanted).IsZero()
}
