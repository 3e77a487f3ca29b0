package resource

import "github.com/gitopsctr/gitopsctr/internal/api/shape"

// clusterShape returns the shape of the settings with which a Unit connects to a Kubernetes cluster (docs/spec/units.md). str is the shape
// of its strings, which may be references in an authored Unit.
func clusterShape(str *shape.Shape) *shape.Shape {
	return shape.Union("A Kubernetes cluster: a context of the job's kubeconfig, or a server with its credentials.", "",
		shape.Case("kubeContext", shape.Object("A cluster of the job's kubeconfig.",
			shape.Required("kubeContext", str, "Context of the kubeconfig, or in-cluster for the service account of the job's pod."))),
		shape.Case("server", shape.Object("A cluster that needs no kubeconfig. Set token, exec, or clientCertificate and clientKey.",
			shape.Required("server", str, "HTTPS address of the API server."),
			shape.Omitted("certificateAuthority", str, "Its CA certificate as PEM text, plain or in base64. Default: the system's."),
			shape.Omitted("token", secretSource, "A bearer token."),
			shape.Omitted("clientCertificate", secretSource, "A client certificate as PEM text, plain or in base64."),
			shape.Omitted("clientKey", secretSource, "The key of the client certificate."),
			shape.Omitted("exec", shape.Object("A credential plugin, as in a kubeconfig.",
				shape.Required("command", shape.Text(NonEmptyRule), "The program, for example aws."),
				shape.Omitted("args", shape.List(str), "Its arguments."),
				shape.Omitted("env", shape.Table("", envNameRule, str), "Additional environment variables."),
				shape.Omitted("apiVersion", shape.Text(NonEmptyRule), "Version of its response. Default: client.authentication.k8s.io/v1beta1."),
			), "A program that returns credentials."))),
	)
}

var authoredCluster, desiredCluster = clusterShape(referenceOrText), clusterShape(shape.AnyText)
