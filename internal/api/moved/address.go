package moved

import (
	"regexp"
	"strings"
)

var instanceKey = regexp.MustCompile(`\[(?:"(?:[^"\\]|\\.)*"|\d+)\]`)

// InstanceKeys returns the count and for_each keys in a Terraform address, with their brackets. They are its only parts that come from
// values, and so the only ones that can be secret.
func InstanceKeys(address string) []string { return instanceKey.FindAllString(address, -1) }

// WithoutKeys returns an address without its InstanceKeys.
func WithoutKeys(address string) string { return instanceKey.ReplaceAllString(address, "") }

// Labels returns the names that the code gives to the modules and the resource of an address.
func Labels(address string) (labels []string) {
	parts := strings.Split(WithoutKeys(address), ".")
	for len(parts) > 2 && parts[0] == "module" {
		labels = append(labels, parts[1])
		parts = parts[2:]
	}
	return append(labels, parts[len(parts)-1])
}
