package helm

import (
	"cmp"
	"encoding/json"
	"maps"
	"reflect"
	"slices"

	release "helm.sh/helm/v4/pkg/release/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/client-go/kubernetes/scheme"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// An applyMethod says how Helm writes the objects of a step. Helm keeps a release's method, so a release from Helm 3 stays client-side
// until it has a change that a client-side patch cannot make.
type applyMethod struct {
	serverSide bool
	// unpatchable are the objects for which this step changes the release to server-side apply.
	unpatchable []string
}

// switches reports whether the step changes the release to server-side apply.
func (m applyMethod) switches() bool { return len(m.unpatchable) > 0 }

// chooseApplyMethod returns the method for an intent with its objects.
func (s *liveRelease) chooseApplyMethod(in intent, objects []object) applyMethod {
	if in.step == install || isServerSide(cmp.Or(in.target, s.history.last())) {
		return applyMethod{serverSide: true}
	}
	if s.cluster == nil || (in.step != upgrade && in.step != rollback) {
		return applyMethod{}
	}
	var applied []object
	for _, revision := range s.history.live() {
		if revision == s.history.current() || isServerSide(revision) { // a rollback must also undo a failed switch
			stored, _ := s.parser.objectsOf(revision.Manifest) // the comparison reports a damaged revision
			applied = append(applied, stored...)
		}
	}
	var m applyMethod
	for _, next := range objects {
		isUnpatchable := func(from object) bool {
			return from.Key() == next.Key() && from.Content != next.Content && !canPatch(from, next)
		}
		if slices.ContainsFunc(applied, isUnpatchable) {
			m.unpatchable = append(m.unpatchable, next.String())
		}
	}
	m.serverSide = m.switches()
	return m
}

func isServerSide(revision *release.Release) bool {
	return revision.ApplyMethod == string(release.ApplyMethodServerSideApply)
}

// canPatch reports whether Helm's three-way patch turns one manifest of an object into the next. That patch identifies a list item by
// one field, so it confuses two variables of one name, and a UDP port with the TCP port of the same number.
func canPatch(from, next object) bool {
	before, _ := from.Body().MarshalJSON() // both were parsed from JSON
	after, _ := next.Body().MarshalJSON()
	typed, err := scheme.Scheme.New(next.GVK())
	if err != nil || json.Unmarshal(after, typed) != nil { // Helm then sends a merge patch, which replaces whole lists
		return true
	}
	fields, err := strategicpatch.NewPatchMetaFromStruct(typed)
	if err != nil {
		return false
	}
	patch, err := strategicpatch.CreateThreeWayMergePatch(before, after, before, fields, true)
	if err != nil {
		return false
	}
	patched, err := strategicpatch.StrategicMergePatchUsingLookupPatchMeta(before, patch, fields)
	return err == nil && reflect.DeepEqual(withoutNulls(patched), withoutNulls(after))
}

// withoutNulls decodes a JSON object without its null fields, which mean the same as absent ones.
func withoutNulls(data []byte) (fields tree) {
	_ = json.Unmarshal(data, &fields) // a library has just encoded it
	manifest.Rewrite(tree{"": fields}, func(_ string, value any) (any, bool) {
		inner, _ := value.(tree)
		maps.DeleteFunc(inner, func(_ string, field any) bool { return field == nil })
		return nil, false
	})
	return fields
}
