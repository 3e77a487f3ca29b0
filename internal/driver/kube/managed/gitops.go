package managed

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// This file adopts objects from the GitOps tools Argo CD and Flux. Unlike kubectl and Helm, they do not lose all their fields: they
// add some that are in no manifest of the Unit, for example with the patches of a Flux Kustomization, and the application may
// depend on those. Objects are adopted from commands such as kubectl set in the same way. A HelmRelease also treats kubectl apply so,
// because Helm too leaves the fields that a chart lacks.

// GitOpsManagers are the field managers of Argo CD and Flux.
var GitOpsManagers = []string{"argocd-application-controller", "argocd-controller", "helm-controller", "kustomize-controller"}

// metadataMaps are the maps of labels and annotations themselves. A client-side apply owns them apart from their keys.
var metadataMaps = fieldpath.NewSet(fieldpath.MakePathOrDie("metadata", "labels"), fieldpath.MakePathOrDie("metadata", "annotations"))

// adoptable returns those of the tools from which an object can be adopted: the ones that track it, or own a field of body.
func adoptable(tools []string, body, live *unstructured.Unstructured) []string {
	return slices.DeleteFunc(Writers(live, tools), func(tool string) bool {
		values := Declared(live, toolFields(live, tool).Leaves())
		claimed := Declared(body, values).Union(values.Intersection(removedTracking(tool, live)))
		return claimed.Difference(placeholders(body, live, values)).Empty()
	})
}

// toolFields returns the fields of tools, including the keys of a Secret that they applied as stringData.
func toolFields(live *unstructured.Unstructured, tools ...string) *fieldpath.Set {
	fields := Fields(live, tools...)
	if manifest.IDOf(live).IsSecret() {
		return fields.Union(SecretKeys(fields))
	}
	return fields
}

// placeholders returns those of the fields that body leaves empty for a controller to fill in, and that have been filled in.
// Adopting one would erase its value.
func placeholders(body, live *unstructured.Unstructured, fields *fieldpath.Set) *fieldpath.Set {
	return selectFields(Declared(body, fields), func(path fieldpath.Path) bool {
		return isPlaceholder(body, path) && !sameAt(body, live, path)
	})
}

// An Adoption is the part of a Takeover in which previous tools lose only some of their fields. The zero value adopts nothing.
type Adoption struct {
	// taken are the fields that each tool loses. Other managers of the same fields keep them.
	taken map[string]*fieldpath.Set
	// defaults are those of them that are taken only because a dry run has shown that they have their default values.
	defaults *fieldpath.Set
	// left names the fields that stay with each tool.
	left map[string][]string
	// sharedWith is the value of sharedAnnotation, or "".
	sharedWith string
}

// adopt plans the adoption of an object by manager. From each of the tools it takes the fields that body declares or manager owns
// too, and the server's defaults. It also takes the tool's tracking fields, so that the apply removes them.
//
// replaced is the object's manifest in the Helm revision that the apply replaces, or nil. Its fields are taken too, because an
// upgrade removes those that the chart no longer sets.
func (r *ConflictResolver) adopt(ctx context.Context, manager string, tools []string, body, replaced, live *unstructured.Unstructured) Adoption {
	tools = adoptable(tools, body, live)
	if len(tools) == 0 {
		return Adoption{}
	}
	theirs := toolFields(live, tools...)
	absent := theirs.Difference(Declared(live, theirs)) // such as stringData
	wanted := Declared(body, theirs).Union(Fields(live, manager)).Union(metadataMaps).Union(absent)
	if replaced != nil {
		wanted = wanted.Union(Declared(replaced, theirs))
	}
	wanted = wanted.Difference(placeholders(body, live, theirs))
	defaults, err := r.defaults(ctx, live, tools, wanted)
	if err != nil { // for example, the object is not valid without the other fields, so all of them stay
		defaults = fieldpath.NewSet()
	}
	wanted = wanted.Union(defaults)

	adoption := Adoption{taken: map[string]*fieldpath.Set{}, left: map[string][]string{}, defaults: defaults, sharedWith: SharedWith(live)}
	for _, tool := range tools {
		fields := toolFields(live, tool)
		adoption.taken[tool] = fields.Intersection(wanted.Union(removedTracking(tool, live)))
		left := fields.Leaves().Difference(adoption.taken[tool]).Difference(trackingOf(tool))
		if cluster.IsDenied(err) { // the others may be defaults
			left = left.Intersection(explicitFields(live))
		}
		adoption.left[tool] = summarize(body, left)
	}
	return adoption
}

// defaults returns the fields of tools, apart from wanted, that have the server's default value. A client-side apply owns these.
// If they stayed with the tool, a probe that leaves the manifest would remain in the cluster as its default timeouts.
func (r *ConflictResolver) defaults(ctx context.Context, live *unstructured.Unstructured, tools []string, wanted *fieldpath.Set) (*fieldpath.Set, error) {
	// A list item is never a default, so remove each unwanted one as a whole, even if another manager has a field in it.
	items := selectFields(Fields(live, tools...).Difference(wanted), isItem)
	keep := wanted.Union(FieldsOfOthers(live, tools)).RecursiveDifference(items)
	for _, tool := range tools {
		keep = keep.Union(Fields(live, tool).Intersection(trackingOf(tool)))
	}
	return Defaults(ctx, r.cluster, live, tools, keep)
}

// templateGeneration is a counter that the server keeps on a DaemonSet, and attributes to its creator.
var templateGeneration = annotation("deprecated.daemonset.template.generation")

// summarize names fields for a plan. It names a list item that body lacks instead of all fields inside it, and omits the fields that
// no manifest should have.
func summarize(body *unstructured.Unstructured, fields *fieldpath.Set) (names []string) {
	fields.Iterate(func(path fieldpath.Path) {
		if isStatus(path) || path.Equals(templateGeneration) {
			return
		}
		for i, element := range path {
			if element.FieldName == nil && FieldAt(body.Object, path[:i+1]) == nil {
				path = path[:i+1]
				break
			}
		}
		names = append(names, path.String())
	})
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

func isStatus(path fieldpath.Path) bool { return path[0].String() == ".status" }

// Tools returns the tools from which the object is adopted, sorted by name.
func (a Adoption) Tools() []string { return slices.Sorted(maps.Keys(a.taken)) }

// Notes describes the fields that stay with the tools, for a plan.
func (a Adoption) Notes() (notes []string) {
	const shown = 20
	for _, tool := range a.Tools() {
		if left := a.left[tool]; len(left) > 0 {
			notes = append(notes, "not in the manifest, and left to "+tool+": "+wording.Some(left, shown))
		}
	}
	if a.sharedWith != "" {
		notes = append(notes, "gets the annotation "+sharedAnnotation)
	}
	return notes
}

// CopyTracking copies the adopted labels and annotations with which the tools track live into original, the manifest from which a
// client-side apply computes its removals.
func (a Adoption) CopyTracking(original, live *unstructured.Unstructured) {
	for tool, taken := range a.taken {
		Declared(live, taken.Intersection(trackingOf(tool))).Iterate(func(path fieldpath.Path) {
			// Helm has already refused a manifest whose metadata is malformed.
			_ = unstructured.SetNestedField(original.Object, FieldAt(live.Object, path), "metadata", *path[1].FieldName, *path[2].FieldName)
		})
	}
}

// fields returns the fields that any of the tools loses.
func (a Adoption) fields() *fieldpath.Set {
	all := fieldpath.NewSet()
	for _, taken := range a.taken {
		all = all.Union(taken)
	}
	return all
}

// takenFrom returns the fields that a manager loses.
func (a Adoption) takenFrom(manager string) *fieldpath.Set {
	if taken := a.taken[manager]; taken != nil {
		return taken
	}
	return fieldpath.NewSet()
}

// AdoptsAgain reports whether a run also adopts the objects that its Unit has delivered before. That is so if an operator has asked
// for a reapply. A drift repair reapplies the deployed document too, but must change only what has drifted.
func AdoptsAgain(ctx context.Context, u driver.Unit) bool {
	if !u.Mode.Reapply {
		return false
	}
	return u.Mode.Redeploy || !document.Equal(u.History.DeployedSpec(ctx), u.Spec)
}

// Unadopted collects the delivered objects that a GitOps tool still tracks or owns fields of, by the tool's field manager. An
// earlier version of gitopsctr left them so, or the tool has written them again.
type Unadopted map[string][]string

// UnadoptedTools returns the GitOps tools that keep fields of body, because the takeover does not adopt the object.
func (t Takeover) UnadoptedTools(body, live *unstructured.Unstructured) []string {
	if len(t.Adoption.taken) > 0 {
		return nil
	}
	return adoptable(GitOpsManagers, body, live)
}

// Add records that tools have fields of an object.
func (u Unadopted) Add(id manifest.ID, tools []string) {
	for _, tool := range tools {
		u[tool] = append(u[tool], id.String())
	}
}

// Warnings returns one warning for each tool.
func (u Unadopted) Warnings(unit driver.Unit) (warnings []string) {
	const shown = 5
	for _, tool := range slices.Sorted(maps.Keys(u)) {
		warnings = append(warnings, fmt.Sprintf("%s still owns fields of %s, so it may prune the objects, and fields that leave the manifests may stay; "+
			"once that tool no longer deploys them, take the fields with %s",
			tool, wording.Some(u[tool], shown), unit.Remedy(remedy.Reapply).CommandOrForm()))
	}
	return warnings
}
