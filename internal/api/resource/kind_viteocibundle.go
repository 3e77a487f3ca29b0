package resource

// viteOciBundle is the kind of docs/spec/g-drivers.md, section 3.2.
var viteOciBundle = UnitKind{
	Kind: "ViteOciBundle", Driver: "vite-oci-bundle", DriverVersion: 1,
	Artifacts: map[string]GVK{"frontend": {ArtifactAPI, "FrontendBundle"}},
	shapes: unitShapes{
		authored: unitSpec("A static site that is built once and pushed to a registry as a bundle.",
			specSchemaField,
			authoredSourceField(),
			optionalField("build", bundleBuild, "How the bundle is built."),
			optionalField("publish", bundlePublish, "Where the bundle is published."),
		),
		desired: unitSpec("The bundle of a static site.",
			specSchemaField,
			desiredSourceField(),
			optionalField("build", bundleBuild, "How the bundle is built."),
			optionalField("publish", bundlePublish, "Where the bundle is published."),
			desiredInputsField(),
			resolvedInputsField(),
		),
		result: noMembers,
	},
	Scaffold: Scaffold{Inputs: "**/*", Spec: `  build:
    # The version of Node.js that the build requires, in quotes. Without it, any will do.
    nodeVersion: "24"
    # The defaults:
    # commands: [npm ci, npm run build]
    # output: dist
  publish:
    repository: REGISTRY/NAME
`},
}

var (
	bundleBuild = widened(object("", requiredField("nodeVersion", oneOf("24"), "")), object("How the bundle is built.",
		omittedField("nodeVersion", anyText, "The version that node in PATH must have, in quotes: \"24\" or \"22.11\". Default: it is not checked."),
		addedField("commands", list(text(nonEmpty)),
			"Shell commands that install the dependencies and build the site, in source.path. Default: npm ci and npm run build."),
		addedField("output", text(nonEmpty), "Directory of the built site, relative to source.path. Default: dist.")))
	bundlePublish = object("Where the bundle is published.",
		requiredField("repository", anyText, "REGISTRY/PATH, without tag or digest."),
		providerField())
)
