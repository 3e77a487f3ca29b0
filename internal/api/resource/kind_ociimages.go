package resource

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// ociImages is the kind of docs/spec/g-drivers.md, section 3.1.
var ociImages = UnitKind{
	Kind: "OciImages", Driver: "oci-images", DriverVersion: 1,
	Artifacts: map[string]GVK{"containers": {ArtifactAPI, "ContainerImages"}},
	shapes: unitShapes{
		authored: unitSpec("Container images that are built from a Dockerfile and pushed to registries.",
			specSchemaField,
			requiredUnless("copy", authoredSourceField()),
			optionalField("build", imageBuild(unitBindings), "How the image is built."),
			optionalField("publish", authoredImagePublish, "Where the image is published."),
			optionalField("environment", anyText, "Kept for old documents; it only enters the input hash."),
			imagePrepareField(),
			imageCopyField(either(anyText, unitReference)),
		),
		desired: unitSpec("Container images.",
			specSchemaField,
			requiredUnless("copy", desiredSourceField()),
			optionalField("build", imageBuild(materializedObject), "How the image is built."),
			optionalField("publish", imagePublish(anyText, anyText), "Where the image is published."),
			desiredInputsField(),
			resolvedInputsField(),
			imagePrepareField(),
			imageCopyField(anyText),
		),
		result: noMembers,
	},
	templates: []templatePlace{
		{path: []string{"build", "args"}},
		{path: []string{"publish"}, typed: authoredImagePublish},
		{path: []string{"copy"}},
	},
	checkArtifact: func(spec *document.Node, pointer string, tokens []string) error {
		if tokens[0] != "images" {
			return nil
		}
		targets := map[string]bool{}
		if n := spec.Path("publish", "targets"); n != nil {
			for _, f := range n.Fields() {
				targets[f.Key] = true
			}
		}
		return declared(pointer, tokens, slices.Sorted(maps.Keys(targets)), "the Unit has no such target; its targets are")
	},
	Scaffold: Scaffold{Inputs: "**/*", Spec: `  build:
    # Relative to the repository root, which is also the build context.
    dockerfile: DOCKERFILE
    platform: linux/amd64
  publish:
    # Each target is one image in the artifact "containers": other Units read
    #   fromArtifact: {unit: NAME, name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages, pointer: /images/main/uri}
    targets:
      main:
        type: registry
        repository: REGISTRY/NAME
`},
}

var authoredImagePublish = imagePublish(widened(anyText, either(anyText, unitReference)), either(anyText, unitReference))

func imageBuild(args *shape) *shape {
	return object("How the image is built.",
		requiredField("dockerfile", anyText, "Path of the Dockerfile, relative to the repository root."),
		omittedField("platform", anyText, "Platform of the image, for example linux/amd64. Either this or platforms is required."),
		addedField("platforms", &shape{kind: listShape, elem: anyText, minItems: 1, unique: true},
			"Platforms of a multi-platform image. Several need docker buildx."),
		addedField("context", text(sourcePath), "Directory that is sent to the builder, relative to the repository root. Default: the root."),
		addedField("target", text(nonEmpty), "The stage to build. Default: the last."),
		addedField("args", args,
			"Build arguments, which are visible in the image. {revision} and {shortRevision} in a value stand for the pinned commit."),
		addedField("secrets", table("", nil, secretSource), "Secrets for RUN --mount=type=secret, by ID."))
}

func imagePublish(repository, tag *shape) *shape {
	return object("Where the image is published.",
		requiredField("targets", table("Targets by name.", nil, union("A destination for the image.", "type",
			variant{"registry", object("A registry.",
				requiredField("type", oneOf("registry"), "registry: push to a container registry."),
				requiredField("repository", repository, "REGISTRY/PATH, without tag or digest."))},
			variant{"kind", object("A kind cluster.",
				requiredField("type", oneOf("kind"), "kind: load into a local kind cluster."),
				requiredField("cluster", anyText, "Name of the cluster."))},
			variant{"minikube", object("A minikube profile.",
				requiredField("type", oneOf("minikube"), "minikube: load into a local minikube."),
				requiredField("profile", anyText, "Name of the profile."))},
		)), "Targets by name; the artifact lists one image for each."),
		providerField(),
		addedField("tags", list(tag),
			"Additional tags of the image in every registry. {revision} and {shortRevision} stand for the pinned commit."))
}

func imagePrepareField() field {
	f := prepareField()
	f.doc = "Shell commands that run in source.path before a build, for example to compile a program that the Dockerfile copies."
	return f
}

func imageCopyField(uri *shape) field {
	return addedField("copy", uri,
		"An image to publish instead of building one: REPOSITORY@sha256:DIGEST, usually a fromPromotion reference. Excludes build.")
}

// RebuildsImage reports whether promoted builds again the image that tested has, although it could copy it. Its spec may be
// authored or desired.
func RebuildsImage(tested, promoted *Unit) bool {
	build := promoted.Spec.Get("build")
	if tested.Kind != ociImages.Kind || promoted.Kind != ociImages.Kind || build.IsNull() {
		return false
	}
	if tested.Spec.Has("copy") {
		return tested.Metadata.Name == promoted.Metadata.Name
	}
	for _, field := range []string{"dockerfile", "context", "target", "args", "platform", "platforms"} {
		if a, b := tested.Spec.Path("build", field), build.Get(field); (!a.IsNull() || !b.IsNull()) && !document.Equal(a, b) {
			return false // it is meant to be another image
		}
	}
	shared := slices.ContainsFunc(promoted.Spec.Path("publish", "targets").Fields(), func(target document.Field) bool {
		repository := target.Value.Get("repository").Str()
		return repository != "" && repository == tested.Spec.Path("publish", "targets", target.Key, "repository").Str()
	})
	return !shared || promoted.Source() == nil || tested.Source().InputHash != promoted.Source().InputHash
}
