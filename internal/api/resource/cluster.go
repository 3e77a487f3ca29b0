package resource

// clusterShape says how a Unit reaches a Kubernetes cluster (docs/spec/helm-release.md). str is the shape of a string,
// which accepts a reference in an authored Unit.
func clusterShape(str *shape) *shape {
	return union("A Kubernetes cluster: a context of the job's kubeconfig, or a server with its credentials.", "",
		variant{"kubeContext", object("A cluster of the job's kubeconfig.",
			requiredField("kubeContext", str, "Context of the kubeconfig, or in-cluster for the service account of the job's pod."))},
		variant{"server", object("A cluster that needs no kubeconfig. Set token, exec, or clientCertificate and clientKey.",
			requiredField("server", str, "HTTPS address of the API server."),
			omittedField("certificateAuthority", str, "Its CA certificate as PEM text, plain or in base64. Default: the system's."),
			omittedField("token", secretSource, "A bearer token."),
			omittedField("clientCertificate", secretSource, "A client certificate as PEM text, plain or in base64."),
			omittedField("clientKey", secretSource, "The key of the client certificate."),
			omittedField("exec", object("A credential plugin, as in a kubeconfig.",
				requiredField("command", text(nonEmpty), "The program, for example aws."),
				omittedField("args", list(str), "Its arguments."),
				omittedField("env", table("", envNameRule, str), "Additional environment variables."),
				omittedField("apiVersion", text(nonEmpty), "Version of its response. Default: client.authentication.k8s.io/v1beta1."),
			), "A program that returns credentials."))},
	)
}

var authoredCluster, desiredCluster = clusterShape(referenceOrText), clusterShape(anyText)
