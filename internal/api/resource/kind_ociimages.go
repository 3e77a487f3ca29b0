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
			authoredSourceField(),
			optionalField("build", imageBuild, "How the image is built."),
			optionalField("publish", imagePublish, "Where the image is published."),
			optionalField("environment", anyText, "Kept for old documents; it only enters the input hash."),
		),
		desired: unitSpec("Container images.",
			specSchemaField,
			desiredSourceField(),
			optionalField("build", imageBuild, "How the image is built."),
			optionalField("publish", imagePublish, "Where the image is published."),
			desiredInputsField(),
			resolvedInputsField(),
		),
		result: noMembers,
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

var (
	imageBuild = object("How the image is built.",
		requiredField("dockerfile", anyText, "Path of the Dockerfile, relative to the repository root, which is also the build context."),
		requiredField("platform", anyText, "Platform of the image, for example linux/amd64."))
	imagePublish = object("Where the image is published.",
		requiredField("targets", table("Targets by name.", nil, union("A destination for the image.", "type",
			variant{"registry", object("A registry.",
				requiredField("type", oneOf("registry"), "registry: push to a container registry."),
				requiredField("repository", anyText, "REGISTRY/PATH, without tag or digest."))},
			variant{"kind", object("A kind cluster.",
				requiredField("type", oneOf("kind"), "kind: load into a local kind cluster."),
				requiredField("cluster", anyText, "Name of the cluster."))},
			variant{"minikube", object("A minikube profile.",
				requiredField("type", oneOf("minikube"), "minikube: load into a local minikube."),
				requiredField("profile", anyText, "Name of the profile."))},
		)), "Targets by name; the artifact lists one image for each."),
		providerField())
)
