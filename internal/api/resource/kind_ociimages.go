package resource

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
)

// ociImages describes the Unit kind OciImages (docs/spec/units.md). Such a Unit builds an image from a Dockerfile (spec.build) or takes an
// existing one (spec.copy), and publishes it to each of its targets. Other Units read the published images from its artifact "containers",
// so its Receipt has an empty result.
//
// The authored and the desired spec have mostly the same fields, but only the authored one accepts references. The functions below
// therefore take the shapes that differ as arguments.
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
			gitInRootField(),
			imageCopyField(referenceOrText),
		),
		desired: unitSpec("Container images.",
			specSchemaField,
			shape.RequiredUnless("copy", desiredSourceField()),
			shape.Optional("build", imageBuild(materializedObject), "How the image is built."),
			shape.Optional("publish", imagePublish(shape.AnyText, shape.AnyText), "Where the image is published."),
			desiredInputsField(),
			resolvedInputsField(),
			imagePrepareField(),
			gitInRootField(),
			imageCopyField(shape.AnyText),
			shape.Added(TestedImageField, shape.AnyText,
				"REPOSITORY@DIGEST of the image that the source of a promotion has from the same build. It is copied if possible."),
		),
		result: shape.NoMembers,
	},
	templates: []templatePlace{
		{path: []string{"build", "args"}},
		{path: []string{"publish"}, typed: authoredImagePublish},
		{path: []string{"copy"}},
	},
	checkArtifact: checkImageTarget,
	Scaffold: Scaffold{HasSource: true, Spec: `IMAGE
  publish:
    # Each target is one image in the artifact "containers": other Units read
    #   fromArtifact: {unit: NAME, name: containers, apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages, pointer: /images/main/uri}
    targets:
      main:
        type: registry
        repository: REGISTRY/NAME
    # The image is tagged with a hash of its inputs. Readable tags in addition:
    # tags: ["sha-{shortRevision}"]
`},
}

// checkImageTarget checks that a pointer such as /images/main/uri names one of the targets in the producer's spec.
func checkImageTarget(spec *document.Node, pointer string, tokens []string) error {
	if tokens[0] != "images" {
		return nil
	}
	targets := spec.Path("publish", "targets").Keys()
	return declared(pointer, tokens, lists.Union(targets), "the Unit has no such target; its targets are")
}

// authoredImagePublish is the shape of spec.publish in an authored Unit, where repositories and tags may be references. The Python
// implementation accepts only a string as a repository, which Widened records.
var authoredImagePublish = imagePublish(shape.Widened(shape.AnyText, referenceOrText), referenceOrText)

// imageBuild returns the shape of spec.build. args is the shape of the build arguments.
func imageBuild(args *shape.Shape) *shape.Shape {
	return shape.Object("How the image is built.",
		shape.Required("dockerfile", shape.AnyText, "Path of the Dockerfile, relative to the repository root."),
		shape.Omitted("platform", shape.AnyText, "Platform of the image, for example linux/amd64. Either this or platforms is required."),
		shape.Added("platforms", &shape.Shape{Kind: shape.ListKind, Elem: shape.AnyText, MinItems: 1, Unique: true},
			"Platforms of a multi-platform image. Several need docker buildx."),
		shape.Added("context", shape.Text(SourcePathRule),
			"Directory that is sent to the builder, relative to the repository root. Default: the root."),
		shape.Added("target", shape.Text(NonEmptyRule), "The stage to build. Default: the last."),
		shape.Added("args", args,
			"Build arguments, which are visible in the image. {revision} and {shortRevision} in a value stand for the pinned commit."),
		shape.Added("secrets", shape.Table("", nil, secretSource), "Secrets for RUN --mount=type=secret, by ID."))
}

// imagePublish returns the shape of spec.publish, with the given shapes for a registry's repository and for an additional tag.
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

// imagePrepareField returns the common field spec.prepare, with a description that fits image builds.
func imagePrepareField() shape.Field {
	f := prepareField()
	f.Doc = "Shell commands that run in source.path before a build, for example to compile a program that the Dockerfile copies."
	return f
}

// imageCopyField returns the field spec.copy. uri is the shape of its value.
func imageCopyField(uri *shape.Shape) shape.Field {
	return shape.Added("copy", uri,
		"An image to publish instead of building one: REPOSITORY[:TAG]@sha256:DIGEST, or a reference. "+
			"The digest decides, and reports show the tag. Excludes build.")
}
