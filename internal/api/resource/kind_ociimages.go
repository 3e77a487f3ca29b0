package resource

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// ociImages describes the Unit kind OciImages (docs/spec/drivers.md, section 3.1).
var ociImages = UnitKind{
	Kind: "OciImages", Driver: "oci-images", DriverVersion: 1, TextValues: "/build/args",
	Artifacts: map[string]GVK{"containers": {ArtifactAPI, "ContainerImages"}},
	shapes: unitShapes{
		authored: unitSpec("Container images that are built from a Dockerfile and pushed to registries.",
			specSchemaField,
			shape.RequiredUnless("copy", authoredSourceField()),
			shape.Optional("build", imageBuild(unitBindings), "How the image is built."),
			shape.Optional("publish", authoredImagePublish, "Where the image is published."),
			shape.Optional("environment", shape.AnyText, "Kept for old documents; it only enters the input hash."),
			imagePrepareField(),
			imageCopyField(shape.OrReference(shape.AnyText, unitReference)),
		),
		desired: unitSpec("Container images.",
			specSchemaField,
			shape.RequiredUnless("copy", desiredSourceField()),
			shape.Optional("build", imageBuild(materializedObject), "How the image is built."),
			shape.Optional("publish", imagePublish(shape.AnyText, shape.AnyText), "Where the image is published."),
			desiredInputsField(),
			resolvedInputsField(),
			imagePrepareField(),
			imageCopyField(shape.AnyText),
		),
		result: shape.NoMembers,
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

var authoredImagePublish = imagePublish(shape.Widened(shape.AnyText, shape.OrReference(shape.AnyText, unitReference)), shape.OrReference(shape.AnyText, unitReference))

func imageBuild(args *shape.Shape) *shape.Shape {
	return shape.Object("How the image is built.",
		shape.Required("dockerfile", shape.AnyText, "Path of the Dockerfile, relative to the repository root."),
		shape.Omitted("platform", shape.AnyText, "Platform of the image, for example linux/amd64. Either this or platforms is required."),
		shape.Added("platforms", &shape.Shape{Kind: shape.ListKind, Elem: shape.AnyText, MinItems: 1, Unique: true},
			"Platforms of a multi-platform image. Several need docker buildx."),
		shape.Added("context", shape.Text(sourcePath),
			"Directory that is sent to the builder, relative to the repository root. Default: the root."),
		shape.Added("target", shape.Text(nonEmpty), "The stage to build. Default: the last."),
		shape.Added("args", args,
			"Build arguments, which are visible in the image. {revision} and {shortRevision} in a value stand for the pinned commit."),
		shape.Added("secrets", shape.Table("", nil, secretSource), "Secrets for RUN --mount=type=secret, by ID."))
}

func imagePublish(repository, tag *shape.Shape) *shape.Shape {
	return shape.Object("Where the image is published.",
		shape.Required("targets", shape.Table("Targets by name.", nil, shape.Union("A destination for the image.", "type",
			shape.Case("registry", shape.Object("A registry.",
				shape.Required("type", shape.OneOf("registry"), "registry: push to a container registry."),
				shape.Required("repository", repository, "REGISTRY/PATH, without tag or digest."))),
			shape.Case("kind", shape.Object("A kind cluster.",
				shape.Required("type", shape.OneOf("kind"), "kind: load into a local kind cluster."),
				shape.Required("cluster", shape.AnyText, "Name of the cluster."))),
			shape.Case("minikube", shape.Object("A minikube profile.",
				shape.Required("type", shape.OneOf("minikube"), "minikube: load into a local minikube."),
				shape.Required("profile", shape.AnyText, "Name of the profile."))),
		)), "Targets by name; the artifact lists one image for each."),
		providerField(),
		shape.Added("tags", shape.List(tag),
			"Additional tags of the image in every registry. {revision} and {shortRevision} stand for the pinned commit."))
}

func imagePrepareField() shape.Field {
	f := prepareField()
	f.Doc = "Shell commands that run in source.path before a build, for example to compile a program that the Dockerfile copies."
	return f
}

func imageCopyField(uri *shape.Shape) shape.Field {
	return shape.Added("copy", uri,
		"An image to publish instead of building one: REPOSITORY@sha256:DIGEST, usually a fromPromotion reference. Excludes build.")
}

// RebuildsImage reports whether the Unit promoted would build the image of the Unit tested again, although it could copy that image.
// The spec of promoted may be authored or desired.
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
