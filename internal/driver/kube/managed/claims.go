package managed

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

var storagePath = fieldpath.MakePathOrDie("spec", "resources", "requests", "storage")

// keepClaimSize copies the request of a grown PersistentVolumeClaim into the body of a rollback. A volume cannot shrink, so the server would
// otherwise refuse every rollback to before the expansion. It returns a note for the user, or "" if it leaves body as it is.
//
// isDeployed says that the Unit's manifests are those of its last deployment. The size that a rollback has kept then stays, so it is no drift
// after the hold is lifted. A manual expansion is drift, because it takes the field from the Unit.
func (r *ConflictResolver) keepClaimSize(body, live *unstructured.Unstructured, t Takeover, isDeployed bool) (note string) {
	if !ShrinksClaim(body, live) {
		return ""
	}
	if keptBefore := isDeployed && t.Owned(live).Has(storagePath); !r.mode.RolledBack && !keptBefore {
		return ""
	}
	size := requestOf(live)
	_ = unstructured.SetNestedField(body.Object, size, "spec", "resources", "requests", "storage") // body has that field
	return fmt.Sprintf("%s keeps its size, because a volume cannot shrink; commit %s for the next release, unless that has it already", manifest.IDOf(live), size)
}

// ShrinksClaim reports whether a manifest requests less storage than its live PersistentVolumeClaim. live may be nil.
func ShrinksClaim(body, live *unstructured.Unstructured) bool {
	if live == nil || !manifest.IDOf(live).Is("", "PersistentVolumeClaim") {
		return false
	}
	wanted, err := resource.ParseQuantity(requestOf(body))
	if err != nil {
		return false // the server reports a malformed request
	}
	present, err := resource.ParseQuantity(requestOf(live))
	return err == nil && wanted.Cmp(present) < 0
}

// RequestsMoreThan reports whether the storage request of a PersistentVolumeClaim exceeds a size.
func RequestsMoreThan(claim *unstructured.Unstructured, size resource.Quantity) bool {
	wanted, err := resource.ParseQuantity(requestOf(claim))
	return err == nil && wanted.Cmp(size) > 0
}

// ClaimSizeRemedy returns the remedy for a refused manifest that shrinks a claim, or "" for any other.
func ClaimSizeRemedy(body, live *unstructured.Unstructured) string {
	if !ShrinksClaim(body, live) {
		return ""
	}
	return "commit " + requestOf(live) + " as the claim's storage request, because a volume cannot shrink"
}

func requestOf(claim *unstructured.Unstructured) string {
	return fmt.Sprint(FieldAt(claim.Object, storagePath))
}
