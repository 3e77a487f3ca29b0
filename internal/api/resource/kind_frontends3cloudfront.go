package resource

// frontendS3Cloudfront is the kind of docs/spec/g-drivers.md, section 4.
var frontendS3Cloudfront = UnitKind{
	Kind: "FrontendS3Cloudfront", Driver: "frontend-s3-cloudfront", DriverVersion: 1,
	shapes: unitShapes{
		authored: unitSpec("A frontend bundle that is published to S3, optionally behind CloudFront.",
			specSchemaField,
			optionalField("source", authoredSource, "Optional files whose changes redeploy the Unit."),
			optionalField("inputs", authoredFrontendInputs, "The bundle to publish and its destination. A Unit without inputs waits."),
			optionalField("pull", frontendPull, "How the bundle is pulled."),
			deletionPolicyField("GITOPSCTR_EMPTY_BUCKETS"),
			frontendHeaders,
			frontendKeepAssets,
		),
		desired: unitSpec("A frontend on S3 and CloudFront.",
			specSchemaField,
			optionalField("source", desiredSource, "The exact source, null without one."),
			requiredField("inputs", desiredFrontendInputs, "The bundle to publish and its destination."),
			optionalField("pull", frontendPull, "How the bundle is pulled."),
			deletionPolicyField("GITOPSCTR_EMPTY_BUCKETS"),
			frontendHeaders,
			frontendKeepAssets,
			resolvedInputsField(),
		),
		result: object("The published site.",
			requiredField("published", object("",
				requiredField("bundle", anyText, "The bundle, by digest."),
				requiredField("artifactDigest", anyText, "Digest of the bundle."),
				requiredField("runtimeConfigHash", anyText, "Hash of the runtime configuration; empty without one."),
				requiredField("url", anyText, "Where it is served, or s3://BUCKET without a url.")), "The published site."),
		),
	},
	templates: []templatePlace{{path: []string{"inputs"}, typed: authoredFrontendInputs}},
	Scaffold: Scaffold{Spec: `  inputs:
    # The bundle, by digest: the artifact of a ViteOciBundle Unit.
    bundle:
      fromArtifact: {unit: BUNDLE, name: frontend, apiVersion: artifact.gitopsctr.io/v1, kind: FrontendBundle, pointer: /bundle/uri}
    bucket: my-bucket
    # The other inputs are optional.
    distributionId: E0000000000000
    # Where the frontend is served; it is checked after publication.
    url: https://NAME.example.com
    # Content of runtime-config.json: any mapping.
    runtimeConfig:
      apiBase: https://api.example.com
`},
}

var (
	referenceOrText        = either(anyText, unitReference)
	authoredFrontendInputs = widened(originalFrontendInputs, object("The bundle to publish and its destination.",
		optionalField("bundle", referenceOrText, "The bundle: REPOSITORY@sha256:DIGEST, usually a fromArtifact reference."),
		optionalField("bucket", referenceOrText, "Name of the S3 bucket."),
		optionalField("distributionId", referenceOrText, "ID of the CloudFront distribution to invalidate, if there is one."),
		optionalField("url", referenceOrText, "URL at which the frontend is served. If it is set, it is checked after publication."),
		optionalField("runtimeConfig", either(widened(authoredCognitoConfig, unitBindings), unitReference),
			"The content of runtime-config.json: any mapping, with references at any depth. Default: no such file is written."),
	))
	desiredFrontendInputs = object("The bundle to publish and its destination.",
		requiredField("bundle", anyText, "The bundle, by digest."),
		requiredField("bucket", anyText, "Name of the S3 bucket."),
		optionalField("distributionId", anyText, "ID of the CloudFront distribution."),
		optionalField("url", anyText, "URL at which the frontend is served."),
		optionalField("runtimeConfig", widened(desiredCognitoConfig, materializedObject), "The content of runtime-config.json."),
	)
	frontendPull    = object("How the bundle is pulled.", providerField())
	frontendHeaders = addedField("headers", list(object("A rule for the HTTP headers of files.",
		requiredField("path", text(nonEmpty), "Glob of files in the bundle, such as fonts/** or **/*.json."),
		omittedField("cacheControl", anyText, "The Cache-Control header. An empty string sets none."),
		omittedField("contentType", text(nonEmpty), "The Content-Type header."),
	)), "Rules that override the default headers. For each header, the first matching rule that sets it wins.")
	frontendKeepAssets = addedField("keepAssets", text(durationRule),
		"How long the assets of earlier releases stay in the bucket, at least. 0s removes them at once. Default: 168h.")
)

// The Python implementation requires all inputs, and has one form of runtime configuration.
var (
	originalFrontendInputs = object("",
		optionalField("bundle", referenceOrText, ""),
		optionalField("bucket", referenceOrText, ""),
		requiredField("distributionId", referenceOrText, ""),
		requiredField("url", referenceOrText, ""),
		requiredField("runtimeConfig", either(authoredCognitoConfig, unitReference), ""))
	authoredCognitoConfig = object("",
		requiredField("schema", either(anyInteger, unitReference), ""),
		requiredField("apiBase", referenceOrText, ""),
		requiredField("auth", either(object("",
			requiredField("mode", referenceOrText, ""),
			requiredField("issuer", referenceOrText, ""),
			requiredField("clientId", referenceOrText, "")), unitReference), ""))
	desiredCognitoConfig = object("",
		requiredField("schema", integer(1, 0), ""),
		requiredField("apiBase", anyText, ""),
		requiredField("auth", object("",
			requiredField("mode", oneOf("cognito"), ""),
			requiredField("issuer", anyText, ""),
			requiredField("clientId", anyText, "")), ""))
)
