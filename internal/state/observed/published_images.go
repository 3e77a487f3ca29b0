package observed

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// A RegistryImage is the image that a Unit has published to one of its registry targets.
type RegistryImage struct{ Target, URI string }

// Digest returns the digest of the image, or "" for the zero value.
func (i RegistryImage) Digest() string { return resource.ImageDigest(i.URI) }

// RegistryImages returns the images in the Artifacts of a Unit, without those in local clusters. They all have the same digest.
func RegistryImages(artifacts map[string]*document.Node) (images []RegistryImage) {
	for _, f := range artifacts["containers"].Get("images").Fields() {
		if uri := f.Value.Get("uri").Str(); IsImagePin(uri) {
			images = append(images, RegistryImage{Target: f.Key, URI: uri})
		}
	}
	return images
}

// ArtifactsIn returns the payloads of a Receipt's Artifacts by name, from the observed commit that has the Receipt. It leaves out those
// that are missing or do not match their descriptors.
func ArtifactsIn(commit Tree, r *resource.Receipt) map[string]*document.Node {
	payloads := map[string]*document.Node{}
	for _, d := range r.Artifacts {
		data, err := commit.ReadFile(d.Path)
		if err != nil || resource.ContentHash(data) != d.Digest {
			continue
		}
		if a, err := resource.DecodeArtifact(d.Path, data); err == nil {
			payloads[d.Name] = a.Payload
		}
	}
	return payloads
}
