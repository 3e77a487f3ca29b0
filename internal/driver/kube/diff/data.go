package diff

import (
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// keeping returns driver.Proposal.Keeping. Helm's annotation is advised only for an object that leaves the manifests, where Helm and the
// pruning of manifests both respect it. It does not stop a controller or the policy of a hook.
func keeping(changes []Change, staying []manifest.Key) string {
	ways := []string{"revert the change"}
	for _, c := range changes {
		way := c.Keeping
		leavesManifests := c.Action == Destroy && c.Before != nil
		if leavesManifests && c.holdsData(staying) {
			way = "to stop managing an object, first deploy it with the annotation helm.sh/resource-policy: keep"
		}
		if way != "" && !slices.Contains(ways, way) {
			ways = append(ways, way)
		}
	}
	return strings.Join(ways, "; ")
}

// holdsData reports whether deleting or replacing the object of a change loses data. staying are the objects that the Unit goes on to
// declare.
func (c Change) holdsData(staying []manifest.Key) bool {
	if c.Action == Destroy && slices.ContainsFunc(staying, c.isSupersededBy) {
		return false
	}
	if c.Before == nil {
		return c.MayHoldData()
	}
	return c.heldData || manifest.HoldsData(c.Before)
}

// isSupersededBy reports whether the object and another one are versions of a Secret whose name ends in the hash of its content.
func (c Change) isSupersededBy(other manifest.Key) bool {
	own := c.Key()
	isSibling := other.GroupKind == own.GroupKind && other.Namespace == own.Namespace && other.Name != own.Name
	if !c.IsSecret() || !isSibling {
		return false
	}
	stem := withoutHash(own.Name)
	return stem != "" && stem == withoutHash(other.Name)
}

// hashedName matches the suffix of Kustomize's generators, and a hexadecimal digest such as a chart's sha256sum.
var hashedName = regexp.MustCompile(`^(.+)-([2456789bcdfghkmt]{10}|[0-9a-f]{8,})$`)

// withoutHash returns a name without its hash suffix, or "" if it has none. Digits alone are more likely a date or a counter.
func withoutHash(name string) string {
	m := hashedName.FindStringSubmatch(name)
	if m == nil || strings.Trim(m[2], "0123456789") == "" {
		return ""
	}
	return m[1]
}

// writtenBy returns the objects that some changes create or update.
func writtenBy(changes []Change) (keys []manifest.Key) {
	for _, c := range changes {
		if c.After != nil {
			keys = append(keys, c.Key())
		}
	}
	return keys
}
