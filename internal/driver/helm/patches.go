package helm

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/postrenderer"
	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/patch"
)

const (
	patchesPointer = "/patches"
	// patchesAnnotation holds the patches of a revision. It is an annotation of the revision's chart, which Helm keeps and a rollback copies.
	patchesAnnotation = "gitopsctr.io/patches"
)

// patchesOf returns the patches of a Unit. They are compared and varied like its values, so they have that type. Their tree is
// {patches: [...]}, or nil without patches, and their pointers are those of the spec.
func patchesOf(u driver.Unit) (p values) {
	list := u.Spec.Get("patches")
	if len(list.Items()) == 0 {
		return p
	}
	field := document.NewMap(document.NewField("patches", list))
	_ = json.Unmarshal(document.CanonicalJSON(field), &p.tree) // it is a JSON object
	placeholders := expression.Placeholders(field)
	isOther := func(pointer string) bool { return !below(pointer, []string{patchesPointer}) }
	p.unknown = slices.DeleteFunc(slices.Concat(placeholders, u.Unknown), isOther)
	p.expected = maps.Clone(u.Upstream.Expected)
	maps.DeleteFunc(p.expected, func(pointer, _ string) bool { return isOther(pointer) })
	p.madeUp = len(placeholders) > 0 || anyBelow(u.MadeUp, patchesPointer)
	return p
}

// storedPatches returns the patches with which a revision was rendered.
func storedPatches(revision *release.Release) (p values) {
	if revision.Chart != nil && revision.Chart.Metadata != nil {
		_ = json.Unmarshal([]byte(revision.Chart.Metadata.Annotations[patchesAnnotation]), &p.tree) // most revisions have none
	}
	return p
}

// A patcher is the post-renderer of one Helm action.
type patcher struct {
	patches   tree
	namespace string
	// chart is the chart of the action. It gets the patchesAnnotation once its templates, which could read that, have been rendered.
	chart *helmchart.Chart
	// unmatched is set by Run. It has the indexes of the patches that have selected no object.
	unmatched []int
}

// orNil returns nil if there are no patches, because Helm rewrites all manifests for a post-renderer.
func (p *patcher) orNil() postrenderer.PostRenderer {
	if len(p.patches) == 0 {
		return nil
	}
	return p
}

// Run implements postrenderer.PostRenderer. The failure of a patch is a *document.Error.
func (p *patcher) Run(rendered *bytes.Buffer) (*bytes.Buffer, error) {
	encoded, err := json.Marshal(p.patches)
	if err != nil {
		return nil, err
	}
	var field struct {
		Patches []patch.Patch `json:"patches"`
	}
	if err := json.Unmarshal(encoded, &field); err != nil {
		return nil, err
	}
	result, err := patch.Apply(field.Patches, rendered.String(), p.namespace)
	if failure, ok := errors.AsType[*patch.Error](err); ok {
		return nil, patchError(failure.Index, "the patch cannot be applied, because "+failure.Detail, "correct the patch or its target")
	}
	if p.chart.Metadata.Annotations == nil {
		p.chart.Metadata.Annotations = map[string]string{}
	}
	p.chart.Metadata.Annotations[patchesAnnotation] = string(encoded)
	p.unmatched = result.Unmatched
	return bytes.NewBufferString(result.Manifests), err
}

// patchPointer returns the JSON Pointer of a patch in the spec.
func patchPointer(index int) string { return fmt.Sprintf("%s/%d", patchesPointer, index) }

// patchError returns an error in the Unit's document, to which the controller adds the file and the line.
func patchError(index int, message, fix string) *document.Error {
	return &document.Error{Pointer: "/spec" + patchPointer(index), Message: message, Fix: fix}
}

// asPatchError returns the result of patchError that an error wraps, or nil.
func asPatchError(err error) *document.Error {
	failure, _ := errors.AsType[*document.Error](err)
	return failure
}
