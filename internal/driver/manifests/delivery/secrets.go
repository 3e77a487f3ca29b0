package delivery

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/manifests/unitspec"
)

// registerSecrets redacts the values of a payload's Secrets from now on, except those that equal the name or namespace of one of its
// objects, or one of the former names. namespace is that of the objects without one.
func registerSecrets(mask *driver.Masker, objects manifest.Objects, namespace string, former []string) {
	names := slices.Concat(objects.Names(), former, []string{namespace})
	mask.Add(slices.DeleteFunc(objects.SecretValues(), func(value string) bool { return slices.Contains(names, value) })...)
}

// formerNames returns the names and namespaces of the objects that a plan can remove: the published and the last deployed ones.
func formerNames(u driver.Unit) []string {
	published, _ := manifest.Read(u.Published) // a plan that compares them reports the error
	names := published.Names()
	if deployed := document.As[unitspec.Result](u.Previous.Result).Applied; deployed != nil {
		for _, id := range deployed.Inventory {
			names = append(names, id.Name, id.Namespace)
		}
	}
	return names
}
