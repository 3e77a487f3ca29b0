package driver

// A PublishedImage is an image that a Unit pushes to a registry.
type PublishedImage struct {
	// Repository is spelled as in a BaseImage.
	Repository string
	// Tags are the tags that the Unit moves to its image.
	Tags []string
	// Selector holds the fields of a fromArtifact reference, besides the Unit, that select the image by its digest.
	Selector string
}

// A BaseImage is an image on which a Unit builds its own.
type BaseImage struct {
	Repository, Tag string
	// Shown names it with its file and line, and Pointer locates the field of the spec that names that file.
	Shown, Pointer string
	// Follow returns the remedy that makes the build read the image of a producer through a reference.
	Follow func(producer, reference string) string
}
