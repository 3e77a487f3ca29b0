package precheck

import (
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// ClaimSize returns the error for an update that lowers the request of a PersistentVolumeClaim too far, or nil. The server accepts a lower
// request only above the volume's capacity, which withdraws an expansion that has not happened.
func ClaimSize(body, live *unstructured.Unstructured) error {
	capacity, err := resource.ParseQuantity(manifest.String(live, "status", "capacity", "storage"))
	if err != nil || !managed.ShrinksClaim(body, live) || managed.RequestsMoreThan(body, capacity) {
		return nil
	}
	path := field.NewPath("spec", "resources", "requests", "storage")
	return apierrors.NewInvalid(live.GroupVersionKind().GroupKind(), live.GetName(),
		field.ErrorList{field.Forbidden(path, "field can not be less than status.capacity")})
}
