package resource

import "slices"

// helmRelease is the kind of docs/spec/helm-release.md.
var helmRelease = UnitKind{
	Kind: "HelmRelease", Driver: "helm-release", DriverVersion: 1, added: true,
	shapes: unitShapes{
		authored: unitSpec("A Helm release of a chart in this repository, an HTTP repository or an OCI registry.", slices.Concat(
			[]field{specSchemaField, optionalField("source", authoredSource, "The chart's directory or, with chart, that of the values files.")},
			helmFields(referenceOrText, unitBindings, authoredCluster))...),
		desired: unitSpec("A Helm release.", slices.Concat(
			[]field{specSchemaField, optionalField("source", desiredSource, "The exact source, null without one.")},
			helmFields(anyText, materializedObject, desiredCluster), []field{resolvedInputsField()})...),
		result: object("The deployed release.",
			requiredField("release", object("",
				requiredField("name", anyText, "Name of the release."),
				requiredField("namespace", anyText, "Namespace of the release."),
				requiredField("revision", anyInteger, "Helm's revision that deployed this document. Reapplying the document does not change it."),
				requiredField("chart", anyText, "NAME-VERSION@DIGEST of the chart's archive, or source@DIGEST of the files at source.path."),
				requiredField("appVersion", anyText, "The chart's appVersion.")), "The deployed release.")),
	},
	templates: []templatePlace{
		{path: []string{"chart"}, typed: helmChart(referenceOrText)},
		{path: []string{"releaseName"}, typed: referenceOrText},
		{path: []string{"namespace"}, typed: referenceOrText},
		{path: []string{"values"}},
		{path: []string{"cluster"}, typed: authoredCluster},
	},
	Scaffold: Scaffold{Inputs: "**/*", Spec: `  # source.path is the chart. For a published chart, keep source only if you have values files, and add:
  # chart: {repository: "oci://registry.example.com/charts", name: my-chart, version: 1.0.0}
  releaseName: "NAME"
  namespace: "NAME"
  createNamespace: true
  # valuesFiles: [values-dev.yaml]  # relative to source.path; may be encrypted with SOPS
  values: {}  # references may stand anywhere below, for example the image that another Unit built
  # secretValues:
  #   /auth/password: {fromOutput: {unit: database, name: password}}
  cluster:
    kubeContext: my-cluster  # a context of the job's kubeconfig; or server and certificateAuthority, with token or exec
  # deletionPolicy: delete  # uninstall the release when the Unit is deleted
`},
}

// helmFields takes the shapes of a string, the values and the cluster, which accept references in an authored Unit.
func helmFields(str, values, cluster *shape) []field {
	return []field{
		omittedField("chart", helmChart(str), "A published chart. Default: the chart at source.path."),
		requiredField("releaseName", str, "Name of the release."),
		requiredField("namespace", str, "Namespace of the release."),
		omittedField("createNamespace", anyFlag, "Create the namespace at the installation. It is never deleted."),
		omittedField("valuesFiles", list(text(nonEmpty)), "Values files, relative to source.path and optionally encrypted with SOPS. Later ones win."),
		omittedField("values", values, "Values of the chart. They override valuesFiles."),
		omittedField("secretValues", table("", helmValuePointer, secretSource),
			"Secret values by JSON Pointer, for example /auth/password. They override values, and are never stored in Git."),
		requiredField("cluster", cluster, "The cluster of the release."),
		omittedField("wait", anyFlag, "Wait until the objects are ready, or deleted. Default: true."),
		omittedField("waitForJobs", anyFlag, "With wait, also wait until Jobs have completed."),
		omittedField("timeoutSeconds", integer(0, 1), "Time limit of each hook and of waiting. Default: 300."),
		omittedField("crds", oneOf("install", "upgrade", "skip"),
			"When the chart's crds/ directory is applied: at the installation (default), also at upgrades, or never."),
		omittedField("forceConflicts", anyFlag, "Take back fields that another field manager has changed, in every run."),
		omittedField("takeOwnership", anyFlag, "Adopt objects that exist outside the release, and the release of another environment's Unit."),
		deletionPolicyField("GITOPSCTR_DELETE_OBJECTS"),
	}
}

func helmChart(str *shape) *shape {
	return object("A published chart.",
		requiredField("repository", str, "URL of an HTTP repository, or oci://REGISTRY/PATH."),
		requiredField("name", str, "Name of the chart."),
		requiredField("version", str, "Exact version."),
		omittedField("digest", str, "sha256:… of the chart's archive. Default: the digest that this Unit first deployed for the version."))
}

var helmValuePointer = patternRule(`^(/([^/~]|~[01])+)+$`, "a JSON Pointer such as /auth/password")
