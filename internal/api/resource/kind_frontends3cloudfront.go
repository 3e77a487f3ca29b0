package resource

// frontendS3Cloudfront is the kind of docs/spec/g-drivers.md, section 4.
var frontendS3Cloudfront = UnitKind{
	Kind: "FrontendS3Cloudfront", Driver: "frontend-s3-cloudfront", DriverVersion: 1,
	shapes: unitShapes{
		authored: unitSpec("A frontend bundle that is published to S3 behind CloudFront.",
			specSchemaField,
			optionalField("source", authoredSource, "Optional files whose changes redeploy the Unit."),
			optionalField("inputs", authoredFrontendInputs, "The bundle to publish and its destination. A Unit without inputs waits."),
			optionalField("pull", frontendPull, "How the bundle is pulled."),
			deletionPolicyField("GITOPSCTR_EMPTY_BUCKETS"),
		),
		desired: unitSpec("A frontend on S3 and CloudFront.",
			specSchemaField,
			optionalField("source", desiredSource, "The exact source, null without one."),
			requiredField("inputs", desiredFrontendInputs, "The bundle to publish and its destination."),
			optionalField("pull", frontendPull, "How the bundle is pulled."),
			deletionPolicyField("GITOPSCTR_EMPTY_BUCKETS"),
			resolvedInputsField(),
		),
		result: object("The published site.",
			requiredField("published", object("",
				requiredField("bundle", anyText, "The bundle, by digest."),
				requiredField("artifactDigest", anyText, "Digest of the bundle."),
				requiredField("runtimeConfigHash", anyText, "Hash of the runtime configuration."),
				requiredField("url", anyText, "Where it is served.")), "The published site."),
		),
	},
	templates: []templatePlace{{path: []string{"inputs"}, typed: authoredFrontendInputs}},
	Scaffold: Scaffold{Spec: `  inputs:
    # The bundle, by digest: the artifact of a ViteOciBundle Unit.
    bundle:
      fromArtifact: {unit: BUNDLE, name: frontend, apiVersion: artifact.gitopsctr.io/v1, kind: FrontendBundle, pointer: /bundle/uri}
    bucket: my-bucket
    distributionId: E0000000000000
    # Where the frontend is served; it is checked after publication.
    url: https://NAME.example.com
    # Content of runtime-config.json.
    runtimeConfig:
      schema: 1
      apiBase: https://api.example.com
      auth: {mode: cognito, issuer: "https://issuer.example.com", clientId: client}
`},
}

var (
	referenceOrText        = either(anyText, unitReference)
	authoredFrontendInputs = object("The bundle to publish and its destination.",
		optionalField("bundle", referenceOrText, "The bundle: REPOSITORY@sha256:DIGEST, usually a fromArtifact reference."),
		optionalField("bucket", referenceOrText, "Name of the S3 bucket."),
		optionalField("distributionId", referenceOrText, "Id of the CloudFront distribution."),
		optionalField("url", referenceOrText, "URL at which the frontend is served; it is checked after publication."),
		optionalField("runtimeConfig", either(object("The content of runtime-config.json.",
			requiredField("schema", either(anyInteger, unitReference), "Version of the configuration, 1."),
			requiredField("apiBase", referenceOrText, "Base URL of the API."),
			requiredField("auth", either(object("How users log in.",
				requiredField("mode", referenceOrText, "cognito"),
				requiredField("issuer", referenceOrText, "URL of the token issuer."),
				requiredField("clientId", referenceOrText, "Id of the client.")), unitReference), "How users log in."),
		), unitReference), "The content of runtime-config.json."),
	)
	desiredFrontendInputs = object("The bundle to publish and its destination.",
		requiredField("bundle", anyText, "The bundle, by digest."),
		requiredField("bucket", anyText, "Name of the S3 bucket."),
		requiredField("distributionId", anyText, "Id of the CloudFront distribution."),
		requiredField("url", anyText, "URL at which the frontend is served."),
		requiredField("runtimeConfig", object("The content of runtime-config.json.",
			requiredField("schema", integer(1, 0), "Version of the configuration."),
			requiredField("apiBase", anyText, "Base URL of the API."),
			requiredField("auth", object("How users log in.",
				requiredField("mode", oneOf("cognito"), "Authentication mode."),
				requiredField("issuer", anyText, "URL of the token issuer."),
				requiredField("clientId", anyText, "Id of the client.")), "How users log in."),
		), "The content of runtime-config.json."),
	)
	frontendPull = object("How the bundle is pulled.", providerField())
)
