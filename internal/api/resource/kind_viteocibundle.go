package resource

// viteOciBundle is the kind of docs/spec/g-drivers.md, section 3.2.
var viteOciBundle = UnitKind{
	Kind: "ViteOciBundle", Driver: "vite-oci-bundle", DriverVersion: 1,
	Artifacts: map[string]GVK{"frontend": {ArtifactAPI, "FrontendBundle"}},
	shapes: unitShapes{
		authored: unitSpec("A Vite frontend that is built once and pushed to a registry as a bundle.",
			specSchemaField,
			authoredSourceField(),
			optionalField("build", bundleBuild, "How the bundle is built."),
			optionalField("publish", bundlePublish, "Where the bundle is published."),
		),
		desired: unitSpec("A Vite frontend bundle.",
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
    # Major version of Node.js, in quotes.
    nodeVersion: "24"
  publish:
    repository: REGISTRY/NAME
`},
}

var (
	bundleBuild = object("How the bundle is built.",
		requiredField("nodeVersion", anyText, "Major version of Node.js, in quotes: \"24\"."))
	bundlePublish = object("Where the bundle is published.",
		requiredField("repository", anyText, "REGISTRY/PATH, without tag or digest."),
		providerField())
)
