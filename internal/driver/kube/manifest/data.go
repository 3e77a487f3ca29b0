package manifest

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// HoldsData reports whether deleting an object can lose data that applying its manifest again does not restore. Pass the live
// object if there is one, because its retention policy decides for a StatefulSet.
func HoldsData(o *unstructured.Unstructured) bool {
	id := IDOf(o)
	if id.Is("apps", "StatefulSet") {
		return String(o, "spec", "persistentVolumeClaimRetentionPolicy", "whenDeleted") == "Delete" && hasClaimTemplates(o)
	}
	return id.TypeHoldsData()
}

// TypeHoldsData reports whether every object of this type counts as holding data.
func (i ID) TypeHoldsData() bool {
	if i.IsVolume() || i.Cascades() || i.IsSecret() {
		return true
	}
	group := i.GVK().Group
	isBuiltIn := !strings.Contains(group, ".")
	return !isBuiltIn && !slices.Contains(configurationGroups, group)
}

// configurationGroups are the qualified API groups whose objects only configure something.
var configurationGroups = []string{
	// Built in.
	"admissionregistration.k8s.io", "apiregistration.k8s.io", "certificates.k8s.io", "coordination.k8s.io", "discovery.k8s.io",
	"events.k8s.io", "flowcontrol.apiserver.k8s.io", "networking.k8s.io", "node.k8s.io", "rbac.authorization.k8s.io",
	"resource.k8s.io", "scheduling.k8s.io", "storage.k8s.io",
	// Well-known custom resources.
	"autoscaling.k8s.io", "gateway.networking.k8s.io", "keda.sh", "monitoring.coreos.com", "monitoring.googleapis.com", "networking.istio.io",
	"security.istio.io", "telemetry.istio.io", "traefik.containo.us", "traefik.io",
}

func hasClaimTemplates(statefulSet *unstructured.Unstructured) bool {
	field, _, _ := unstructured.NestedFieldNoCopy(statefulSet.Object, "spec", "volumeClaimTemplates")
	templates, _ := field.([]any)
	return len(templates) > 0
}
