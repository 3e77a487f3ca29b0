// Package imagecheck decides whether a release may go on although an image that its Unit sets reaches no object. Helm ignores a value
// that no template reads, and an entry of materialize.images may match nothing, so the workload would keep running another image.
//
// An image may also be missing for a good reason, such as a part that is turned off. So only the change that loses an image fails.
package imagecheck

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/base/imageref"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// An Image is an entry of materialize.images, or an image in the values of a chart.
type Image struct {
	// Entry identifies it in each version of the Unit, and Pointer locates it below spec.
	Entry, Pointer string
	// Matches reports whether the image of a container is this one.
	Matches func(image string) bool
	// Missing is set if it has reached no object. Problem says so, and Fix is the remedy.
	Missing      bool
	Problem, Fix string
	// Optional is set if the chart may read it for a part that is turned off.
	Optional bool
	// Tolerated is set if it never fails a release, as when it is not known yet.
	Tolerated bool
}

// A Release holds the images that one version of a Unit sets, and its rendered objects. The zero value is the past of a new Unit.
type Release struct {
	Images  []Image
	Objects manifest.Objects
}

// Warnings returns a warning for each missing image.
func (r Release) Warnings() (warnings []string) {
	for _, image := range r.Images {
		if image.Missing {
			warnings = append(warnings, image.Problem+"; "+image.Fix)
		}
	}
	return warnings
}

// IsPrecedent reports whether another release of the application shows that an entry which is missing in next is no mistake. It must have
// the entry too. Either no container has that image, or it also leaves all the images that next leaves unset. In the second case, next only
// lacks a part, as the files of an older release do.
func (r Release) IsPrecedent(next Release, entry string) bool {
	i := slices.IndexFunc(r.Images, func(image Image) bool { return image.Entry == entry })
	if i < 0 {
		return false
	}
	isUsed := slices.ContainsFunc(slices.Collect(maps.Values(r.Objects.Images())), r.Images[i].Matches)
	return !isUsed || repositories(r.unset()).IsSuperset(repositories(next.unset()))
}

// unset returns the image of each container that has none of the Unit's images.
func (r Release) unset() map[manifest.Container]string {
	images := r.Objects.Images()
	maps.DeleteFunc(images, func(_ manifest.Container, running string) bool {
		isSet := slices.ContainsFunc(r.Images, func(image Image) bool { return image.Matches(running) })
		return isSet || strings.Contains(running, expression.Placeholder)
	})
	return images
}

func repositories(images map[manifest.Container]string) sets.Set[string] {
	names := sets.New[string]()
	for _, image := range images {
		names.Insert(imageref.Parse(image).Name)
	}
	return names
}

// Check returns an error for a missing image if a container that ran it in the previous release now runs another, or if its entry is new
// and may be meant for a container. Only a container that has none of the Unit's images counts.
//
// hasPrecedent reports whether the same application shows elsewhere that an entry is no mistake. Such an entry is not new.
func (r Release) Check(previous Release, hasPrecedent func(entry string) (bool, error)) error {
	unset := r.unset()
	ran := previous.Objects.Images()
	for _, image := range r.Images {
		if !image.Missing || image.Tolerated {
			continue
		}
		i := slices.IndexFunc(previous.Images, func(earlier Image) bool { return earlier.Entry == image.Entry })
		if i < 0 && !image.Optional && len(unset) > 0 {
			isOld, err := hasPrecedent(image.Entry)
			if err != nil {
				return err
			}
			if !isOld {
				return driver.Invalid(image.Pointer, image.Problem, image.Fix+", or remove it from the Unit")
			}
		}
		var losers []string
		for container := range unset {
			if i >= 0 && previous.Images[i].Matches(ran[container]) {
				losers = append(losers, container.Object.Kind+" "+container.Object.Name)
			}
		}
		if len(losers) > 0 {
			return driver.Invalid(image.Pointer, image.Problem+", and "+slices.Min(losers)+" would run another", image.Fix+", or remove it from the Unit")
		}
	}
	return nil
}
