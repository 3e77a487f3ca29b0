package ociimages

import (
	"cmp"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/dockerfile"
)

// A buildSpec is spec.build. Its paths are relative to the repository root.
type buildSpec struct {
	Dockerfile string `json:"dockerfile"`
	// Platform is a comma-separated list. decodeSpec fills it in from Platforms.
	Platform  string                                `json:"platform"`
	Platforms []string                              `json:"platforms"`
	Context   string                                `json:"context"`
	Target    string                                `json:"target"`
	Args      *document.Node                        `json:"args"`
	Secrets   document.Table[resource.SecretSource] `json:"secrets"`
}

// arguments returns build.args as NAME=VALUE.
func (s *spec) arguments() (args []string) {
	for _, f := range s.Build.Args.Fields() {
		value := s.withRevision(f.Value.Str())
		if f.Value.Kind != document.String {
			value = string(document.CanonicalJSON(f.Value))
		}
		args = append(args, f.Key+"="+value)
	}
	return args
}

// shortRevision is the length of {shortRevision}: the number of digits that Git, GitHub and docker/metadata-action show.
const shortRevision = 7

// withRevision replaces {revision} and {shortRevision} in text with the Unit's pinned commit.
func (s *spec) withRevision(text string) string {
	revision := s.Source.Revision
	if revision == "" { // an authored Unit has no pinned commit yet
		revision = strings.Repeat("0", 40)
	}
	return strings.NewReplacer("{revision}", revision, "{shortRevision}", revision[:min(shortRevision, len(revision))]).Replace(text)
}

// missingPlatform returns an error if spec.build has neither platform nor platforms.
func (s *spec) missingPlatform() *driver.Error {
	if s.Build == nil || len(s.Build.Platforms) > 0 || !s.node.Path("build", "platform").IsNull() {
		return nil
	}
	return driver.Invalid("/build", `missing field "platform"`, "add it, for example linux/amd64")
}

// platformPattern matches an operating system, an architecture, or both with an optional variant.
var platformPattern = regexp.MustCompile(`^[a-zA-Z0-9_.-]+(\([a-zA-Z0-9_.-]+\))?(/[a-zA-Z0-9_.-]+){0,2}$`)

// checkBuild validates spec.build, if there is one.
func (s *spec) checkBuild() error {
	build := s.Build
	platformField := "/build/platform"
	switch {
	case build == nil:
		return nil
	case !filepath.IsLocal(build.Dockerfile):
		return driver.Invalid("/build/dockerfile", fmt.Sprintf("%q is outside the repository", build.Dockerfile),
			"give the path of the Dockerfile, relative to the root of the repository")
	case build.Platform == "":
		return driver.Invalid(platformField, "is empty", "name the platform of the image, for example linux/amd64")
	case len(build.Platforms) > 0 && !s.node.Path("build", "platform").IsNull():
		return driver.Invalid("/build/platforms", "cannot be used together with platform", "keep one of them")
	case len(build.Platforms) > 0:
		platformField = "/build/platforms"
	}
	for platform := range strings.SplitSeq(build.Platform, ",") {
		if !platformPattern.MatchString(platform) {
			return driver.Invalid(platformField, fmt.Sprintf("%q is not a platform", platform),
				"write OS/ARCHITECTURE, for example linux/amd64; several, separated by commas, need docker buildx")
		}
	}
	return s.checkValues()
}

// checkValues validates the target, the arguments and the secrets of spec.build.
func (s *spec) checkValues() error {
	if strings.HasPrefix(s.Build.Target, "-") {
		return driver.Invalid("/build/target", fmt.Sprintf("%q is not the name of a stage", s.Build.Target), "use the name after AS in the Dockerfile")
	}
	for _, f := range s.Build.Args.Fields() {
		at := "/build/args/" + document.PointerToken(f.Key)
		kind := f.Value.Kind
		allowedKind := kind == document.String || kind == document.Int || kind == document.Bool
		switch {
		case !argumentName.MatchString(f.Key):
			return driver.Invalid(at, fmt.Sprintf("%q is not the name of an argument", f.Key), "use letters, digits and underscores")
		case !allowedKind && !s.pending(at):
			return driver.Invalid(at, "is not a string, an integer or a boolean", "put it in quotes")
		}
	}
	for _, f := range s.Build.Secrets {
		if !secretName.MatchString(f.Name) {
			return driver.Invalid("/build/secrets/"+document.PointerToken(f.Name), fmt.Sprintf("%q is not the ID of a secret", f.Name),
				"use letters, digits, dots, dashes and underscores")
		}
	}
	return nil
}

// buildFiles holds the paths of a build's Dockerfile and context. They are clean and relative to the repository root.
type buildFiles struct {
	dockerfile, context string
	// arguments are the build arguments by name. The Dockerfile may use them in paths.
	arguments map[string]string
}

func (b *buildSpec) files() buildFiles {
	arguments := map[string]string{}
	for _, f := range b.Args.Fields() {
		arguments[f.Key] = cmp.Or(f.Value.Text, dockerfile.AnyValue) // a reference has no text
	}
	return buildFiles{dockerfile: path.Clean(b.Dockerfile), context: path.Clean(b.Context), arguments: arguments}
}

// companions returns the optional files that a build reads with the Dockerfile: the settings file and the ignore files.
func (f buildFiles) companions() []string {
	return []string{f.dockerfile + settingsSuffix, f.dockerfile + ".dockerignore", path.Join(f.context, ".dockerignore")}
}

// readInputs parses the Dockerfile. The paths in the result are relative to the repository root, not to the build context.
func (f buildFiles) readInputs(tree fs.FS) (dockerfile.Inputs, error) {
	text, err := fs.ReadFile(tree, f.dockerfile)
	if err != nil {
		return dockerfile.Inputs{}, err
	}
	inputs, err := dockerfile.Parse(text, f.arguments)
	if err != nil {
		return dockerfile.Inputs{}, err
	}
	for _, sources := range [][]dockerfile.Operand{inputs.Sources, inputs.ComputedSources} {
		for i, source := range sources {
			sources[i].Text = strings.TrimPrefix(path.Join("/", f.context, source.Text), "/")
		}
	}
	return inputs, nil
}
