package delivery

import (
	"crypto/sha256"
	"encoding/hex"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
)

// maxManager is the server's limit on the length of a field manager's name.
const maxManager = 128

// fieldManager returns the name under which a Unit owns fields (docs/spec/drivers.md, section 5.7). It must never change.
func fieldManager(environment, unit string) string {
	name := managed.UnitPrefix + environment + "-" + unit
	characters := []rune(name)
	if len(characters) <= maxManager {
		return name
	}
	sum := sha256.Sum256([]byte(name))
	return string(characters[:maxManager-17]) + "-" + hex.EncodeToString(sum[:])[:16]
}

// shareFields reports whether two managers set the same field, which means that both deploy the object.
func shareFields(o metav1.Object, a, b string) bool {
	return !managed.Fields(o, a).Leaves().Intersection(managed.Fields(o, b).Leaves()).Empty()
}
