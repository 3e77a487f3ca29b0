package deployers

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

func TestObjectsThatMayBeForeign(t *testing.T) {
	for object, want := range map[string]bool{
		"kind: ConfigMap, data: {a: b}, metadata: {name: a}":                                                                true,
		"kind: ConfigMap, data: {a: b}, metadata: {name: a, managedFields: [{manager: kubectl, operation: Apply}]}":         true,
		"kind: ConfigMap, data: {a: b}, metadata: {name: a, managedFields: [{manager: gitopsctr-qa-db, operation: Apply}]}": false,
		"kind: ConfigMap, data: {a: b}, metadata: {name: a, deletionTimestamp: '2026-01-01T00:00:00Z'}":                     false,
		"kind: Namespace, metadata: {name: a, labels: {team: a}}":                                                           false,
		"kind: ServiceAccount, metadata: {name: a}":                                                                         false,
		"kind: ServiceAccount, metadata: {name: a, annotations: {role: a}}":                                                 true,
	} {
		objects, err := manifest.Read(map[string][]byte{"a.yaml": []byte("---\n{apiVersion: v1, " + object + "}")})
		if err != nil {
			t.Fatal(err)
		}
		if got := mayBeForeign(objects[0].Content); got != want {
			t.Errorf("%s: want %t, got %t", object, want, got)
		}
	}
}
