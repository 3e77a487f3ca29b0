package resource

import "github.com/gitopsctr/gitopsctr/internal/api/shape"

// frontendS3Cloudfront describes the Unit kind FrontendS3Cloudfront (docs/spec/units.md).
var frontendS3Cloudfront = UnitKind{
	Kind: "FrontendS3Cloudfront", Driver: "frontend-s3-cloudfront", DriverVersion: 1,
	shapes: unitShapes{
		authored: unitSpec("A frontend bundle that is published to S3, optionally behind CloudFront.",
			specSchemaField,
			shape.Optional("source", authoredSource, "Optional files whose changes redeploy the Unit."),
			shape.Optional("inputs", authoredFrontendInputs, "The bundle to publish and its destination. A Unit without inputs waits."),
			shape.Optional("pull", frontendPull, "How the bundle is pulled."),
			deletionPolicyField(EmptyBucketsVariable),
			frontendHeaders,
			frontendKeepAssets,
			frontendKeepPaths,
		),
		desired: unitSpec("A frontend on S3 and CloudFront.",
			specSchemaField,
			shape.Optional("source", desiredSource, "The exact source, null without one."),
			shape.Required("inputs", desiredFrontendInputs, "The bundle to publish and its destination."),
			shape.Optional("pull", frontendPull, "How the bundle is pulled."),
			deletionPolicyField(EmptyBucketsVariable),
			frontendHeaders,
			frontendKeepAssets,
			frontendKeepPaths,
			resolvedInputsField(),
		),
		result: shape.Object("The published site.",
			shape.Required("published", shape.Object("",
				shape.Required("bundle", shape.AnyText, "The bundle, by digest."),
				shape.Required("artifactDigest", shape.AnyText, "Digest of the bundle."),
				shape.Required("runtimeConfigHash", shape.AnyText, "Hash of the runtime configuration; empty without one."),
				shape.Required("url", shape.AnyText, "Where it is served, or s3://BUCKET without a url.")), "The published site."),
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
  deletionPolicy: delete  # remove the published files when the Unit is deleted; orphan keeps them
`},
}

var (
	authoredFrontendInputs = shape.Widened(originalFrontendInputs, shape.Object("The bundle to publish and its destination.",
		shape.Optional("bundle", referenceOrText, "The bundle: REPOSITORY@sha256:DIGEST, usually a fromArtifact reference."),
		shape.Optional("bucket", referenceOrText, "Name of the S3 bucket."),
		shape.Optional("distributionId", referenceOrText, "ID of the CloudFront distribution to invalidate, if there is one."),
		shape.Optional("url", referenceOrText, "URL at which the frontend is served. If it is set, it is checked after publication."),
		shape.Optional("runtimeConfig", shape.OrReference(shape.Widened(authoredCognitoConfig, unitBindings), unitReference),
			"The content of runtime-config.json: any mapping, with references at any depth. Default: no such file is written."),
	))
	desiredFrontendInputs = shape.Object("The bundle to publish and its destination.",
		shape.Required("bundle", shape.AnyText, "The bundle, by digest."),
		shape.Required("bucket", shape.AnyText, "Name of the S3 bucket."),
		shape.Optional("distributionId", shape.AnyText, "ID of the CloudFront distribution."),
		shape.Optional("url", shape.AnyText, "URL at which the frontend is served."),
		shape.Optional("runtimeConfig", shape.Widened(desiredCognitoConfig, materializedObject), "The content of runtime-config.json."),
	)
	frontendPull    = shape.Object("How the bundle is pulled.", providerField())
	frontendHeaders = shape.Added("headers", shape.List(shape.Object("A rule for the HTTP headers of files.",
		shape.Required("path", shape.Text(NonEmptyRule), "Glob of files in the bundle, such as fonts/** or **/*.json."),
		shape.Omitted("cacheControl", shape.AnyText, "The Cache-Control header. An empty string sets none."),
		shape.Omitted("contentType", shape.Text(NonEmptyRule), "The Content-Type header."),
	)), "Rules that override the default headers. For each header, the first matching rule that sets it wins.")
	frontendKeepAssets = shape.Added("keepAssets", shape.Text(durationRule),
		"How long the assets of earlier releases stay in the bucket, at least. 0s removes them at once. Default: 168h.")
	frontendKeepPaths = shape.Added("keepPaths", shape.List(shape.Text(NonEmptyRule)),
		"Globs of objects and directories that a release never deletes, such as uploads/**. They do not count as drift.")
)

// The Python implementation requires all inputs, and has one form of runtime configuration.
var (
	originalFrontendInputs = shape.Object("",
		shape.Optional("bundle", referenceOrText, ""),
		shape.Optional("bucket", referenceOrText, ""),
		shape.Required("distributionId", referenceOrText, ""),
		shape.Required("url", referenceOrText, ""),
		shape.Required("runtimeConfig", shape.OrReference(authoredCognitoConfig, unitReference), ""))
	authoredCognitoConfig = shape.Object("",
		shape.Required("schema", shape.OrReference(shape.AnyInteger, unitReference), ""),
		shape.Required("apiBase", referenceOrText, ""),
		shape.Required("auth", shape.OrReference(shape.Object("",
			shape.Required("mode", referenceOrText, ""),
			shape.Required("issuer", referenceOrText, ""),
			shape.Required("clientId", referenceOrText, "")), unitReference), ""))
	desiredCognitoConfig = shape.Object("",
		shape.Required("schema", shape.Integer(1, 0), ""),
		shape.Required("apiBase", shape.AnyText, ""),
		shape.Required("auth", shape.Object("",
			shape.Required("mode", shape.OneOf("cognito"), ""),
			shape.Required("issuer", shape.AnyText, ""),
			shape.Required("clientId", shape.AnyText, "")), ""))
)
