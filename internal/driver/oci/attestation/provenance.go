package attestation

// An Origin describes the inputs of a build.
type Origin struct {
	// Repository is the URL of the source repository, or "". Revision is the commit.
	Repository, Revision string
	// Parameters are the build's options.
	Parameters map[string]any
}

// buildType names the meaning of the Parameters.
const buildType = "https://github.com/gitopsctr/gitopsctr/blob/main/docs/drivers/ociimages.md#provenance"

type made struct {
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

// Made is the predicate of Provenance, in the form of SLSA 1.0.
func (p *Policy) Made(o Origin) any {
	var m made
	m.Definition.Type, m.Definition.Parameters = buildType, o.Parameters
	source := dependency{Digest: map[string]string{"gitCommit": o.Revision}}
	if o.Repository != "" {
		source.URI = "git+" + o.Repository + "@" + o.Revision
	}
	m.Definition.Dependencies = []dependency{source}
	m.Run.Builder.ID, m.Run.Metadata.Invocation = p.options.Builder, p.options.Run
	return m
}
