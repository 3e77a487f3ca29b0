package diff

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// This file finds the running images that an adoption replaces with those of Artifacts. The connection of the two can be a wrong guess,
// and the new image can have unreleased code.

// ImageChanges returns each change reduced to those images, with the action None if it has none. It returns nil unless the
// Unit's policy counts them as differences.
func ImageChanges(changes []Change, u driver.Unit) (reduced []Change) {
	if !u.ReviewsAdoption {
		return nil
	}
	for _, c := range changes {
		var pointers []string
		if c.Action == Update {
			rewrite(c.After, func(pointer string, value any) (any, bool) {
				image, _ := value.(string)
				running, runs := manifest.ValueAt(c.Before.Object, pointer).(string)
				if runs && running != image && isConnected(pointer, image, u) {
					pointers = append(pointers, pointer)
				}
				return value, false
			})
		}
		reduced = append(reduced, c.only(pointers...))
	}
	return reduced
}

// only returns the update that changes just some of the fields, all of which Before has.
func (c Change) only(pointers ...string) Change {
	if len(pointers) == 0 {
		return Change{ID: c.ID}
	}
	after := rewrite(c.Before, func(pointer string, value any) (any, bool) {
		if slices.Contains(pointers, pointer) {
			return manifest.ValueAt(c.After.Object, pointer), true
		}
		return value, false
	})
	unknown := slices.DeleteFunc(slices.Clone(c.unknown), func(pointer string) bool { return !slices.Contains(pointers, pointer) })
	return Change{ID: c.ID, Action: Update, Before: rewrite(c.Before, func(_ string, value any) (any, bool) { return value, false }), After: after, unknown: unknown}
}

// imageUpdates splits a result of ImageChanges, whose secrets may have been hidden since, into one update for each image.
func (c Change) imageUpdates() (updates []driver.ImageUpdate, _ error) {
	if c.Action == None {
		return nil, nil
	}
	for _, pointer := range Differing(c.Before, c.After) {
		resource, _, err := c.only(pointer).reviewForm()
		if err != nil {
			return nil, err
		}
		update := driver.ImageUpdate{Resource: resource, Field: pointer, Unbuilt: manifest.ValueAt(c.After.Object, pointer) == unknownText}
		if running, _ := manifest.ValueAt(c.Before.Object, pointer).(string); !strings.Contains(running, "***") {
			update.Running = running
		}
		updates = append(updates, update)
	}
	return updates, nil
}

// MarkImageChecksums marks the changed checksums of an object as unknown if one of its images is, because they may follow that image.
func (c *Change) MarkImageChecksums() {
	if c.Before == nil || !slices.ContainsFunc(c.unknown, func(pointer string) bool { return strings.HasSuffix(pointer, "/image") }) {
		return
	}
	c.mark(func(pointer, text string) bool {
		return IsChecksum(pointer) && manifest.ValueAt(c.Before.Object, pointer) != text
	})
}

// followsImage reports whether a field is the default pull policy of a container that gets the image of an Artifact. The server changes
// that default when a digest replaces the tag latest.
func (c Change) followsImage(pointer, policy string, u driver.Unit) bool {
	container, isPolicy := strings.CutSuffix(pointer, "/imagePullPolicy")
	if !isPolicy || policy != "IfNotPresent" {
		return false
	}
	image, _ := manifest.ValueAt(c.After.Object, container+"/image").(string)
	return image != manifest.ValueAt(c.Before.Object, container+"/image") && isConnected(container+"/image", image, u)
}
