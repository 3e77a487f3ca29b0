package helm

import (
	"context"
	"slices"

	release "helm.sh/helm/v4/pkg/release/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A candidate is an object that a step may touch, before it is compared with the cluster.
type candidate struct {
	manifest.ID
	declaration
	// last is the newest manifest of an object that the step removes, and otherwise nil.
	last *unstructured.Unstructured
}

// unchanged returns the effect of a step that leaves the object as it is.
func (c *candidate) unchanged() effect {
	return effect{Change: diff.Change{ID: c.ID, Before: c.last}, declaration: c.declaration}
}

// A candidateFinder lists the objects that a step may touch.
type candidateFinder struct {
	*liveRelease
	step      step
	rendering *rendering
	mode      driver.Mode
}

// find returns the objects of the step, and then those that it removes.
func (f candidateFinder) find(ctx context.Context) ([]*candidate, error) {
	var all []*candidate
	add := func(objects []object, shared bool) {
		for _, obj := range objects {
			all = append(all, &candidate{ID: obj.ID, declaration: declaration{next: &obj, shared: shared, sensitive: obj.sensitive}})
		}
	}
	if f.step == install && f.spec.CreateNamespace {
		namespace, err := f.parser.objectsOf("{apiVersion: v1, kind: Namespace, metadata: {name: '" + f.spec.Namespace + "'}}")
		if err != nil {
			return nil, err
		}
		add(namespace, true)
	}
	add(f.definitions(), true)
	add(f.rendering.objects, false)
	add(f.rendering.hooksOf(f.step), false)
	all, err := f.addStoredObjects(all)
	if err != nil {
		return nil, err
	}
	return f.withDeferred(ctx, all)
}

// definitions returns the objects of crds/ that the step may apply. A step that does not apply the directory still restores a
// deleted CRD if one of the release's objects needs it.
func (f candidateFinder) definitions() []object {
	r := f.rendering
	if f.spec.appliesCRDs(f.step, f.mode.RolledBack) {
		return r.crds
	}
	var missing []object
	for _, crd := range r.crds {
		needsIt := func(obj object) bool {
			return obj.Key().GroupKind == manifest.DefinedKind(crd.Content) && f.lacksType(obj.ID)
		}
		if slices.ContainsFunc(r.objects, needsIt) {
			missing = append(missing, crd)
		}
	}
	return missing
}

// addStoredObjects completes the candidates with Helm's stored revisions, from the oldest to the newest.
//
// It gives each candidate its manifest in the deployed revision, and the sensitive fields of all revisions. If a revision whose
// objects may still exist has an object that the step lacks, it appends a candidate without a next manifest, which stands for a
// removal.
func (f candidateFinder) addStoredObjects(all []*candidate) ([]*candidate, error) {
	byKey := map[manifest.Key]*candidate{}
	for _, c := range all {
		if c.next.hook == "" {
			byKey[c.next.Key()] = c
		}
	}
	for _, revision := range slices.Backward(f.history.traceable()) {
		stored, err := f.parser.read(revision)
		if err != nil {
			return nil, err
		}
		mayExist := slices.Contains(f.history.live(), revision)
		current := revision == f.history.current()
		if current {
			pairHooks(all, stored.hooksOf(f.step))
		} else if mayExist && f.step == rollback {
			pairOverwrittenSettings(all, stored)
		}
		for _, obj := range stored.objects {
			c := byKey[obj.Key()]
			if c == nil && !mayExist {
				continue
			}
			if c == nil {
				c = &candidate{ID: obj.ID}
				all = append(all, c)
				byKey[obj.Key()] = c
			}
			c.sensitive = slices.Concat(c.sensitive, obj.sensitive)
			if c.next == nil {
				c.last = obj.Body()
			}
			if current {
				c.stored = &obj
			}
		}
	}
	return all, nil
}

// pairHooks sets storedHook in the candidates that are hooks.
func pairHooks(all []*candidate, stored []object) {
	var paired []*candidate
	var hooks []object
	for _, c := range all {
		if c.isHook() {
			paired = append(paired, c)
			hooks = append(hooks, *c.next)
		}
	}
	for i, counterpart := range counterparts(hooks, stored) {
		paired[i].storedHook = counterpart
	}
}

// pairOverwrittenSettings corrects storedHook for the settings that a failed revision has written. The deployed revision is often the
// target of the rollback, so a comparison with that would call them unchanged.
func pairOverwrittenSettings(all []*candidate, failed *rendering) {
	for _, written := range failed.hooks {
		ran := func(hook *release.Hook) bool {
			return written.isRecordedAs(hook) && !hook.LastRun.StartedAt.Before(beginningOf(failed.revision))
		}
		if !written.IsSettings() || !slices.ContainsFunc(failed.revision.Hooks, ran) {
			continue
		}
		for _, c := range all {
			if c.isHook() && c.Key() == written.Key() {
				c.storedHook = &written
			}
		}
	}
}
