package helm

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"
	status "helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"
	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/chart"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/transcript"
)

// A passwordKeeper keeps a rollback or a drift repair from restoring a revoked password. Many charts generate a password once, and then
// read it from the live Secret with lookup. A stored revision has the password of its day, which may have been rotated since. Its
// copies in other objects, such as the CA bundle of a webhook, must get the same value as the Secret.
type passwordKeeper struct {
	*liveRelease
	// render renders the chart of an intent's target again.
	render func(context.Context, intent) (*rendering, error)
}

// readTarget returns the objects of a rollback or restore. Their revision is a copy of the target with the data that its chart looks up
// now. If the chart cannot be rendered, it is the target itself and there is a warning, because a rollback must work without the chart's
// repository. With an error, the objects are those that were read until then, or nil.
func (k passwordKeeper) readTarget(ctx context.Context, in intent) (*rendering, []transcript.Warning, error) {
	stored, err := k.parser.read(in.target)
	if err != nil || k.cluster == nil || !k.mayLookUp(in.target) {
		return stored, nil, err
	}
	secrets := k.secretsToWrite(ctx, in.step, stored)
	if len(secrets) == 0 {
		return stored, nil, nil
	}
	now, err := k.render(ctx, in)
	if err != nil {
		var names []string
		for _, secret := range secrets {
			names = append(names, secret.String())
		}
		warning := transcript.Warningf("%s gets the data of revision %d, because the chart cannot show what it looks up now; "+
			"set a password again if it was rotated since: %v", wording.Some(names, 5), in.target.Version, err)
		return stored, []transcript.Warning{warning}, ctx.Err()
	}
	target, err := k.withLookups(ctx, stored, now)
	if err != nil {
		return stored, nil, err
	}
	if err := now.annotate(target.Chart, in.values); err != nil {
		return stored, nil, err
	}
	present, err := k.parser.read(target)
	return present, nil, err
}

// mayLookUp reports whether the chart of a revision may use lookup. Helm does not store the dependencies of a chart.
func (k passwordKeeper) mayLookUp(revision *release.Release) bool {
	if revision.Chart == nil || revision.Chart.Metadata == nil {
		return false
	}
	hasSecretFields := len(secrecyOf(k.history.last()).Fields) > 0
	return hasSecretFields || len(revision.Chart.Metadata.Dependencies) > 0 || chart.ReadsCluster(revision.Chart, revision.Config)
}

// secretsToWrite returns the Secrets of a target that the step may change. For a restore these are the ones that have
// drifted, so that most drift checks render nothing.
func (k passwordKeeper) secretsToWrite(ctx context.Context, s step, target *rendering) []object {
	return slices.DeleteFunc(slices.Concat(target.objects, target.hooksOf(s)), func(obj object) bool {
		if !obj.IsSecret() || s == rollback {
			return !obj.IsSecret()
		}
		live, err := k.cluster.Get(ctx, obj.ID)
		return err != nil || (live != nil && managed.Matches(obj.Body(), live)) // the comparison reports the error
	})
}

// renderTarget renders the chart and the values of an intent as an upgrade, with the patches of its target.
func renderTarget(ctx context.Context, s *liveRelease, in intent) (*rendering, error) {
	now, err := s.quietRenderer(in.target).render(ctx, upgrade, in.chart, in.values)
	if err == nil && now.hidesLookups {
		return nil, errors.New("it parses or checks the data of a Secret")
	}
	return now, err
}

func (s *liveRelease) quietRenderer(revision *release.Release) *renderer {
	return &renderer{liveRelease: s, patches: storedPatches(revision), rolledBack: true, unattended: true}
}

// generatedIn returns secrecy.Generated for a revision. Earlier releases of gitopsctr have recorded that for Secrets at most, so the stored
// chart is rendered again. That finds nothing in its dependencies, which Helm does not store.
func (k passwordKeeper) generatedIn(ctx context.Context, revision *release.Release) map[string][]string {
	recorded := secrecyOf(revision)
	if len(recorded.Fields) == 0 {
		return nil
	}
	again, err := k.quietRenderer(revision).render(ctx, upgrade, storedChart(revision), values{tree: revision.Config})
	if err != nil { // it may need the templates of a dependency
		return recorded.Generated
	}
	generated := map[string][]string{}
	for _, obj := range slices.Concat(again.objects, again.hooks) {
		generated[obj.String()] = obj.unknown
	}
	maps.Copy(generated, recorded.Generated)
	return generated
}

// storedChart returns the chart of a revision, without its dependencies.
func storedChart(revision *release.Release) *loadedChart {
	return &loadedChart{id: chartOf(revision), load: func() (copied *helmchart.Chart, _ error) {
		data, err := json.Marshal(revision.Chart)
		if err == nil {
			err = json.Unmarshal(data, &copied)
		}
		return copied, err
	}}
}

// withLookups returns a copy of the target's revision whose objects have the looked-up data of now, a new rendering of its chart.
func (k passwordKeeper) withLookups(ctx context.Context, target, now *rendering) (*release.Release, error) {
	stored := target.revision
	last, err := k.parser.read(k.history.last())
	if err != nil {
		return nil, err
	}
	l := lookups{parser: k.parser, now: now, last: last}
	if last.revision.Version != stored.Version {
		l.generated = k.generatedIn(ctx, last.revision)
	}
	revision, copied, metadata := *stored, *stored.Chart, *stored.Chart.Metadata
	metadata.Annotations = maps.Clone(metadata.Annotations)
	copied.Metadata = &metadata
	revision.Chart = &copied
	revision.Hooks = copyHooks(stored.Hooks)
	if !slices.ContainsFunc(slices.Concat(target.objects, target.hooks), l.changesData) { // a new checksum alone would only restart pods
		return &revision, nil
	}
	for _, hook := range revision.Hooks {
		if hook.Manifest, err = l.rewrite(hook.Manifest); err != nil {
			return nil, err
		}
	}
	revision.Manifest, err = l.rewrite(stored.Manifest)
	return &revision, err
}

// lookups decides which strings of a stored object get the value that its chart renders now.
type lookups struct {
	parser *parser
	// now is the new rendering of the stored chart, and last is the newest revision of the release.
	now, last *rendering
	// generated are the fields of last that differ in each rendering, by the object's address.
	generated map[string][]string
}

// rewrite returns stored manifests with the looked-up data. The documents that do not change keep their text.
func (l lookups) rewrite(manifests string) (string, error) {
	documents := splitDocuments(manifests)
	changed := false
	for i, text := range documents {
		stored, err := l.parser.objectsOf(text + "\n")
		if err != nil {
			return "", err
		}
		if !slices.ContainsFunc(stored, func(obj object) bool { return len(l.changes(obj)) > 0 }) {
			continue
		}
		if documents[i], err = l.encode(stored); err != nil {
			return "", err
		}
		changed = true
	}
	if !changed {
		return manifests, nil
	}
	return strings.Join(documents, "\n") + "\n", nil
}

// encode returns the objects of one stored document as YAML, with the looked-up data. Only a List has several.
func (l lookups) encode(stored []object) (string, error) {
	var text strings.Builder
	for _, obj := range stored {
		body, changes := obj.Body(), l.changes(obj)
		manifest.Rewrite(body.Object, func(pointer string, _ any) (any, bool) {
			present, isChanged := changes[pointer]
			return present, isChanged
		})
		encoded, err := yaml.Marshal(body.Object)
		if err != nil {
			return "", err
		}
		if obj.Template != "" { // the manifest of a hook has no such comment
			text.WriteString("---\n# Source: " + obj.Template + "\n")
		}
		text.Write(encoded)
	}
	return strings.TrimSuffix(text.String(), "\n"), nil
}

// changes returns the strings of a stored object that get another value, by their JSON Pointers.
//
// A string keeps its stored value if the chart would generate a new one, as after the deletion of the Secret. It also does if the last
// revision has overwritten it, because lookup then finds the very value that the rollback is to undo.
func (l lookups) changes(stored object) map[string]string {
	now := l.now.find(stored.Key())
	if now == nil || len(now.sensitive) == 0 {
		return nil
	}
	changes, rendered := map[string]string{}, now.Body().Object
	manifest.Rewrite(stored.Body().Object, func(pointer string, value any) (any, bool) {
		switch value := value.(type) {
		case []any: // skip a list of another length, because its indexes may name other items
			items, _ := manifest.ValueAt(rendered, pointer).([]any)
			return value, len(items) != len(value)
		case string:
			isLookedUp := below(pointer, now.sensitive) && !below(pointer, now.unknown)
			present, isRendered := manifest.ValueAt(rendered, pointer).(string)
			hasChanged := isRendered && value != present
			if isLookedUp && hasChanged && !l.overwritten(stored, pointer) {
				changes[pointer] = present
			}
		}
		return value, false
	})
	return changes
}

// changesData reports whether a stored object gets another value in a field that is no checksum. A checksum may differ although nothing was
// rotated, because in an installation each include of a Secret's template generates its own password.
func (l lookups) changesData(stored object) bool {
	for pointer := range l.changes(stored) {
		if !diff.IsChecksum(pointer) {
			return true
		}
	}
	return false
}

// overwritten reports whether the last revision has given a field of a stored object another value, which it did not look up. A
// revision that an operator has made does not record its lookups, so the password that the cluster has counts as rotated.
func (l lookups) overwritten(stored object, pointer string) bool {
	revision, written := l.last.revision, l.last.find(stored.Key())
	isManual := revision.Info.Status == status.StatusDeployed && chartOf(revision) == ""
	if written == nil || isManual {
		return false
	}
	value, isSet := manifest.ValueAt(written.Body().Object, pointer).(string)
	wasLookedUp := below(pointer, written.sensitive) && !below(pointer, l.generated[written.String()])
	return isSet && !wasLookedUp && manifest.ValueAt(stored.Body().Object, pointer) != value
}

// find returns an object or hook of the rendering, or nil.
func (r *rendering) find(key manifest.Key) *object {
	for _, obj := range slices.Concat(r.objects, r.hooks) {
		if obj.Key() == key {
			return &obj
		}
	}
	return nil
}
