package attestation

// An Origin describes the inputs of a build.
type Origin struct {
	// Repository is the URL of the source repository, or "". Revision is the commit.
	Repository, Revision string
	// Parameters are the build's options.
	Parameters map[string]any
}

// buildType is the SLSA build type: the URL of the page that documents the Parameters.
const buildType = "https://github.com/gitopsctr/gitopsctr/blob/main/docs/drivers/ociimages.md#provenance"

// provenance is the JSON form of SLSA provenance 1.0.
type provenance struct {
	Definition struct {
		Type         string         `json:"buildType"`
		Parameters   map[string]any `json:"externalParameters"`
		Dependencies []dependency   `json:"resolvedDependencies"`
	} `json:"buildDefinition"`
	Run struct {
		Builder struct {
			ID string `json:"id"`
		} `json:"builder"`
		Metadata struct {
			Invocation string `json:"invocationId,omitempty"`
		} `json:"metadata"`
	} `json:"runDetails"`
}

type dependency struct {
	URI    string            `json:"uri,omitempty"`
	Digest map[string]string `json:"digest"`
}

// ProvenancePredicate returns the predicate for a statement of the type Provenance, in the form of SLSA 1.0.
func (p *Policy) ProvenancePredicate(o Origin) any {
	var predicate provenance
	predicate.Definition.Type = buildType
	predicate.Definition.Parameters = o.Parameters
	source := dependency{Digest: map[string]string{"gitCommit": o.Revision}}
	if o.Repository != "" {
		source.URI = "git+" + o.Repository + "@" + o.Revision
	}
	predicate.Definition.Dependencies = []dependency{source}
	predicate.Run.Builder.ID = p.options.Builder
	predicate.Run.Metadata.Invocation = p.options.Run
	return predicate
}
