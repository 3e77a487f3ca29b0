package observed

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// An ImagePin is an image or a bundle of another Unit that a desired document names by digest.
type ImagePin struct {
	// URI is REPOSITORY@DIGEST.
	URI string
	// Producer is the Unit of this environment that built it, if any.
	Producer string
	// Now is the producer's last recorded image in the same repository, if known.
	Now string
}

// Outdated reports whether the producer has recorded another image since.
func (p ImagePin) Outdated() bool { return p.Now != "" && p.Now != p.URI }

var pinnedImage = regexp.MustCompile(`^[^\s@]+/[^\s@]+@sha256:[0-9a-f]{64}$`)

// IsImagePin reports whether a string has the form REPOSITORY@DIGEST.
func IsImagePin(s string) bool { return pinnedImage.MatchString(s) }

// ImagePins returns the distinct images in a desired Unit, in document order. A Unit that reads no artifact or promotion has none.
// An image that the Unit took in parts or formatted is found in spec.resolvedInputs.images.
func (as Artifacts) ImagePins(name string) []ImagePin {
	u := as.state.Unit(name)
	if u == nil {
		return nil
	}
	resolved := u.ResolvedInputs()
	if !resolved.Artifacts().Recorded() && !resolved.Promotions().Recorded() && !resolved.ImportedArtifacts().Recorded() {
		return nil
	}
	var pins []ImagePin
	// Images in spec.copy and spec.testedImage are left out: the driver checks them itself, and they are not needed once they have been copied.
	spec := resource.WithWholeImages(u.Spec).Without("copy").Without(resource.TestedImageField).With("resolvedInputs", resolved.Node().Without("images"))
	for _, text := range spec.Texts() {
		if pinnedImage.MatchString(text) && !slices.ContainsFunc(pins, func(p ImagePin) bool { return p.URI == text }) {
			pins = append(pins, ImagePin{URI: text})
		}
	}
	if len(pins) == 0 {
		return pins
	}
	for key := range resolved.Artifacts().All() {
		if producer, artifact, found := strings.CutLast(key, "/"); found && producer != "" {
			as.setProducer(pins, producer, artifact)
		}
	}
	return pins
}

// setProducer sets Producer and Now on each pin whose repository appears in one of the producer's artifacts.
func (as Artifacts) setProducer(pins []ImagePin, producer, artifact string) {
	u := as.state.Unit(producer)
	r, err := as.state.Receipt(producer)
	if err != nil || u == nil || r == nil {
		return
	}
	d, ok := r.Artifact(artifact)
	if !ok {
		return
	}
	a, err := as.read(u, d)
	if err != nil {
		return // references to it report the error
	}
	for _, now := range a.Payload.Texts() {
		repository, _, _ := strings.Cut(now, "@")
		for i := range pins {
			if p := &pins[i]; pinnedImage.MatchString(now) && strings.HasPrefix(p.URI, repository+"@") {
				p.Producer = producer
				p.Now = now
			}
		}
	}
}

// ConnectedImages returns the images of the Artifacts that a desired Unit reads. A promotion does not record where its values were
// built, so every image that a promoted Unit pins counts too.
func (as Artifacts) ConnectedImages(u *Unit) (images []string) {
	resolved := u.ResolvedInputs()
	promoted := resolved.Promotions().Recorded() || resolved.ImportedArtifacts().Recorded()
	for _, pin := range as.ImagePins(u.Name) {
		if promoted || pin.Producer != "" {
			images = append(images, pin.URI)
		}
	}
	for key := range resolved.Artifacts().All() { // these include producers in other environments, and images without a digest
		owner, producer := as.state.Locate(path.Dir(key))
		if owner == nil {
			continue
		}
		payloads, _ := ArtifactsOf(owner).Last(producer) // references to an unreadable Artifact report the error
		images = append(images, payloads[path.Base(key)].Get("images").Texts()...)
	}
	return images
}
