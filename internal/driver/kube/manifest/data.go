package manifest

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// HoldsData reports whether deleting an object can lose data that applying its manifest again does not restore. Pass the live
// object if there is one, because its content decides for a StatefulSet and an ExternalSecret.
func HoldsData(o *unstructured.Unstructured) bool {
	id := IDOf(o)
	switch {
	case id.Is("apps", "StatefulSet"):
		return String(o, "spec", "persistentVolumeClaimRetentionPolicy", "whenDeleted") == "Delete" && hasClaimTemplates(o)
	case id.Is("external-secrets.io", "ExternalSecret"):
		return usesGenerator(o)
	}
	return id.MayHoldData()
}

// MayHoldData reports whether an object of this type can hold data.
func (i ID) MayHoldData() bool {
	switch {
	case i.IsVolume(), i.Cascades(), i.IsSecret(), i.Is("apps", "StatefulSet"):
		return true
	case i.Is("cert-manager.io", "Certificate"): // its controller issues it again
		return false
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
	templates, _ := ValueAt(statefulSet.Object, "/spec/volumeClaimTemplates").([]any)
	return len(templates) > 0
}

// usesGenerator reports whether an ExternalSecret has generated values, such as a password. Its controller can fetch all others again.
func usesGenerator(externalSecret *unstructured.Unstructured) bool {
	isGenerated := func(entry any) bool { return ValueAt(entry, "/sourceRef/generatorRef") != nil }
	keys, _ := ValueAt(externalSecret.Object, "/spec/data").([]any)
	sets, _ := ValueAt(externalSecret.Object, "/spec/dataFrom").([]any)
	return slices.ContainsFunc(slices.Concat(keys, sets), isGenerated)
}
