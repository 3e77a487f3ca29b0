package resource

import "github.com/gitopsctr/gitopsctr/internal/api/shape"

// viteOciBundle describes the Unit kind ViteOciBundle (docs/spec/units.md).
var viteOciBundle = UnitKind{
	Kind: "ViteOciBundle", Driver: "vite-oci-bundle", DriverVersion: 1,
	Artifacts: map[string]GVK{"frontend": {ArtifactAPI, "FrontendBundle"}},
	shapes: unitShapes{
		authored: unitSpec("A static site that is built once and pushed to a registry as a bundle.",
			specSchemaField,
			authoredSourceField(),
			shape.Optional("build", bundleBuild, "How the bundle is built."),
			shape.Optional("publish", bundlePublish, "Where the bundle is published."),
		),
		desired: unitSpec("The bundle of a static site.",
			specSchemaField,
			desiredSourceField(),
			shape.Optional("build", bundleBuild, "How the bundle is built."),
			shape.Optional("publish", bundlePublish, "Where the bundle is published."),
			desiredInputsField(),
			resolvedInputsField(),
		),
		result: shape.NoMembers,
	},
	Scaffold: Scaffold{HasSource: true, Spec: `  # The defaults:
  # build:
  #   commands: [npm ci, npm run build]
  #   output: dist
  publish:
    repository: REGISTRY/NAME
`},
}

var (
	bundleBuild = shape.Widened(shape.Object("", shape.Required("nodeVersion", shape.OneOf("24"), "")), shape.Object("How the bundle is built.",
		shape.Omitted("nodeVersion", shape.AnyText,
			"The version that node in PATH must have, in quotes: \"26\" or \"26.10\". Default: it is not checked."),
		shape.Added("commands", shape.List(shape.Text(NonEmptyRule)),
			"Shell commands that install the dependencies and build the site, in source.path. Default: npm ci and npm run build."),
		shape.Added("output", shape.Text(NonEmptyRule), "Directory of the built site, relative to source.path. Default: dist.")))
	bundlePublish = shape.Object("Where the bundle is published.",
		shape.Required("repository", shape.AnyText, "REGISTRY/PATH, without tag or digest."),
		providerField())
)
