package delivery

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// registerSecrets redacts the values of a payload's Secrets from now on, except those that equal the name or namespace of one of its
// objects. namespace is that of the objects without one.
func registerSecrets(mask *driver.Masker, objects manifest.Objects, namespace string) {
	names := append(objects.Names(), namespace)
	var secrets []string
	for _, value := range objects.SecretValues() {
		if slices.Contains(names, value) {
			mask.AddNames(value)
		} else {
			secrets = append(secrets, value)
		}
	}
	mask.Add(secrets...)
}
