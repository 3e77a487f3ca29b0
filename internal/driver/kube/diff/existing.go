package diff

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/base/lazyregexp"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/managed"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// This file finds the differences between a Unit that is marked as existing and the application that it adopts
// (docs/spec/adoption.md). It needs the changes with their real values: two secrets look equal once they are redacted.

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
			setsImage := c.revert(func(pointer, value string) bool { return strings.HasSuffix(pointer, "/image") && isConnected(value, u) })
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
var tagBeforeDigest = lazyregexp.New(`:[^/:@]+@`)

// isConnected reports whether an image is that of one of the Unit's Artifacts. A plan assumes so of an image that is yet to be built.
func isConnected(image string, u driver.Unit) bool {
	if image == unknownText {
		return u.Mode.Approximate
	}
	return slices.Contains(u.Existing.Images, tagBeforeDigest.ReplaceAllString(image, "@"))
}

// WithAdoption completes the proposal of a first deployment. unexpected is the result of Unexpected, and running are the Unit's objects
// that exist, without hooks. settings is for driver.Adoption.
func WithAdoption(p driver.Proposal, unexpected []Change, running []*unstructured.Unstructured, settings string) (driver.Proposal, error) {
	p.Adoption = &driver.Adoption{Settings: settings}
	for _, c := range unexpected {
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
	creates := slices.ContainsFunc(unexpected, func(c Change) bool { return c.Action == Create && !c.Hook && !c.Cascades() })
	finds := slices.ContainsFunc(running, func(live *unstructured.Unstructured) bool { return !manifest.IDOf(live).Cascades() })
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
