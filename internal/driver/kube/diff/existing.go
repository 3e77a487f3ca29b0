package diff

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// This file finds the differences between a Unit and the application that it adopts. It needs the changes with their real values: two
// secrets look equal once they are redacted.

// Unexpected returns each change without the parts that a correct Unit's first deployment has too. If nothing remains of a change, its
// action is None.
func Unexpected(changes []Change, u driver.Unit) []Change {
	// A checksum is hidden in plans, so it is judged by the change that has caused it.
	reconfigures := slices.ContainsFunc(changes, func(c Change) bool {
		return c.Is("", "ConfigMap", "Secret") && c.unexpected(u, false).Action != None
	})
	rest := make([]Change, len(changes))
	for i, c := range changes {
		rest[i] = c.unexpected(u, reconfigures)
	}
	return rest
}

func (c Change) unexpected(u driver.Unit, reconfigures bool) Change {
	return c.Edited(func(c *Change) {
		switch {
		case c.Action == Import, c.Hook && c.Action != Replace && !skippedByArgoCD(c.After):
			c.Action = None
		case c.Action == Update:
			tracking := managed.Tracking(c.Before)
			c.Before, c.After = without(c.Before, tracking), without(c.After, tracking)
			if u.ReviewsAdoption {
				c.revert(func(pointer, policy string) bool { return c.followsImage(pointer, policy, u) })
			}
			setsImage := c.revert(func(pointer, value string) bool { return isConnected(pointer, value, u) })
			if setsImage || reconfigures {
				c.revert(func(pointer, _ string) bool { return IsChecksum(pointer) })
			}
			c.Action = Between(c.ID, c.Before, c.After).Action
		}
	})
}

// skippedByArgoCD reports whether a hook that Helm runs may never have run, because it has an annotation that keeps Argo CD from it.
func skippedByArgoCD(hook *unstructured.Unstructured) bool {
	return manifest.Object{Content: hook}.Exclusion(false).Hook
}

// without returns a copy of an object without some labels and annotations, and without null fields.
func without(o *unstructured.Unstructured, metadata *fieldpath.Set) *unstructured.Unstructured {
	o = rewrite(o, func(_ string, value any) (any, bool) {
		fields, _ := value.(map[string]any)
		maps.DeleteFunc(fields, func(_ string, field any) bool { return field == nil })
		return value, false
	})
	maps.DeleteFunc(o.Object, func(_ string, field any) bool { return field == nil })
	metadata.Iterate(func(path fieldpath.Path) { managed.RemoveField(o, path) })
	if len(asMap(manifest.ValueAt(o.Object, "/metadata/labels"))) == 0 {
		o.SetLabels(nil)
	}
	return o
}

// revert gives the matching strings of After their earlier values, and reports whether that has changed one.
func (c *Change) revert(matches func(pointer, value string) bool) (reverted bool) {
	c.After = rewrite(c.After, func(pointer string, value any) (any, bool) {
		if text, ok := value.(string); !ok || !matches(pointer, text) {
			return value, false
		}
		before, ok := manifest.ValueAt(c.Before.Object, pointer).(string)
		if !ok || before == value {
			return value, false
		}
		reverted = true
		c.unknown = slices.DeleteFunc(c.unknown, func(unknown string) bool { return unknown == pointer })
		return before, true
	})
	return reverted
}

// tagBeforeDigest matches the tag of REPOSITORY:TAG@DIGEST, which container runtimes ignore.
var tagBeforeDigest = regexp.MustCompile(`:[^/:@]+@`)

// isConnected reports whether a field has the image of one of the Unit's Artifacts. A plan assumes so of an image that is yet to be built.
func isConnected(pointer, image string, u driver.Unit) bool {
	if !strings.HasSuffix(pointer, "/image") {
		return false
	}
	if image == unknownText {
		return u.Mode.Approximate
	}
	return slices.Contains(u.Existing.Images, tagBeforeDigest.ReplaceAllString(image, "@"))
}

// A Comparison is the result of comparing a deployment with the running application.
type Comparison struct {
	// Unexpected and Images are the results of the functions Unexpected and ImageChanges.
	Unexpected, Images []Change
	// Running are the Unit's objects that exist, without hooks.
	Running []*unstructured.Unstructured
	// Foreign are those of them that have led to the comparison, because another tool wrote them.
	Foreign []manifest.ID
}

// Only returns the changes with the action None for all but some objects.
func Only(changes []Change, objects []manifest.ID) []Change {
	reduced := slices.Clone(changes)
	for i, c := range reduced {
		if !slices.ContainsFunc(objects, func(id manifest.ID) bool { return id.Key() == c.Key() }) {
			reduced[i] = Change{ID: c.ID}
		}
	}
	return reduced
}

// AddTo completes the proposal of the deployment. adoption has only the texts for messages.
func (found Comparison) AddTo(p driver.Proposal, adoption driver.Adoption) (driver.Proposal, error) {
	p.Adoption = &adoption
	for _, id := range found.Foreign {
		p.Adoption.Found = append(p.Adoption.Found, id.String())
	}
	for _, c := range found.Images {
		updates, err := c.imageUpdates()
		if err != nil {
			return p, err
		}
		p.Adoption.Images = append(p.Adoption.Images, updates...)
	}
	for _, c := range found.Unexpected {
		if c.Action == None {
			continue
		}
		difference, _, err := c.reviewForm()
		if err != nil {
			return p, err
		}
		p.Adoption.Differences = append(p.Adoption.Differences, difference)
	}
	// Namespaces and CRDs are shared, so they do not show that the application runs here.
	creates := slices.ContainsFunc(found.Unexpected, func(c Change) bool { return c.Action == Create && !c.Hook && !c.Cascades() })
	finds := slices.ContainsFunc(found.Running, func(live *unstructured.Unstructured) bool { return !manifest.IDOf(live).Cascades() })
	p.EmptyState = creates && !finds
	return p, nil
}

// Uncompared returns the plan of an adoption that could not read the live objects. It lists the objects that changes would write as
// imports, and its proposal counts as no review.
func Uncompared(changes []Change) ([]Change, driver.Proposal, error) {
	var imports []Change
	for _, c := range changes {
		if c.After != nil && !c.Hook {
			imports = append(imports, Change{ID: c.ID, Action: Import, Before: c.After, After: c.After, Notes: []string{"not compared with the cluster"}})
		}
	}
	p, err := Proposal(imports)
	p.Adoption = &driver.Adoption{}
	p.Incomparable = "the Unit was not compared with the objects that it adopts"
	return imports, p, err
}
