package deployers

import (
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// Foreign returns those of some live objects that another tool has written.
func (f *Finder) Foreign(objects []*unstructured.Unstructured) (found []manifest.ID, _ error) {
	for _, live := range objects {
		isForeign, err := f.FindsForeign([]*unstructured.Unstructured{live})
		if err != nil {
			return nil, err
		}
		if isForeign {
			found = append(found, manifest.IDOf(live))
		}
	}
	return found, nil
}
