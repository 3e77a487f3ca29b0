package resource

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// kubernetesManifests is the kind of chapter G, section 5.
var kubernetesManifests = UnitKind{
	Kind: "KubernetesManifests", Driver: "kubernetes-manifests", DriverVersion: 1, Destroys: true,
	shapes: unitShapes{
		authored: unitSpec("Kubernetes manifests, plain or from a Helm chart.",
			specSchemaField,
			authoredSourceField(),
			requiredField("materialize", kubernetesMaterialize(unitBindings), "How the manifests are made."),
			requiredField("delivery", kubernetesDelivery, "How the manifests reach the cluster."),
		),
		desired: unitSpec("Kubernetes manifests that were rendered into the desired ref.",
			specSchemaField,
			desiredSourceField(),
			requiredField("materialize", kubernetesMaterialize(materializedObject), "How the manifests were made."),
			requiredField("delivery", kubernetesDelivery, "How the manifests reach the cluster."),
			desiredInputsField(),
			resolvedInputsField(),
			optionalField("materialization", kubernetesMaterialization, "The rendered payload."),
		),
		result: union("What was delivered or observed.", "",
			variant{"applied", object("Direct delivery.",
				requiredField("applied", object("",
					requiredField("manifestDigest", anyText, "Digest of the applied payload."),
					requiredField("inventory", kubernetesInventory, "The applied objects.")), "What was applied."))},
			variant{"observed", object("Delivery by Argo CD.",
				requiredField("observed", object("",
					requiredField("application", anyText, "Name of the Argo CD Application."),
					requiredField("desiredRevision", anyText, "Desired commit that it had synced."),
					requiredField("syncStatus", oneOf("Synced"), "Sync status."),
					requiredField("healthStatus", oneOf("Healthy"), "Health status.")), "What was observed."))},
		),
	},
	templates:    []templatePlace{{path: []string{"materialize", "values"}}},
	materializes: true,
	publishedOnly: func(spec *document.Node) bool {
		delivery := spec.Get("delivery")
		return delivery.Get("mode").Str() == "external" && delivery.Get("observer").IsNull()
	},
	checkResult: func(spec *document.Node, pointer string, tokens []string) error {
		result := "applied"
		if spec.Path("delivery", "mode").Str() == "external" {
			result = "observed"
		}
		if tokens[0] != result {
			return &document.PointerError{Pointer: pointer, Token: tokens[0],
				Reason: fmt.Sprintf("with its mode of delivery the Unit leaves %q", result)}
		}
		return nil
	},
	Scaffold: Scaffold{Inputs: "**/*", Spec: `  # plain copies manifest files as they are. For a Helm chart at source.path:
  # materialize:
  #   type: helm
  #   releaseName: my-release
  #   namespace: my-namespace
  #   values: {}  # references may stand anywhere below, for example the image that another Unit built
  materialize:
    type: plain
  # external publishes the manifests for a controller that reads the desired ref, such as Argo CD or Flux. To apply them from here:
  # delivery:
  #   mode: direct
  #   kubeContext: my-cluster  # a context of the job's kubeconfig
  #   prune: true              # delete objects that are gone from the manifests
  #   wait:
  #     - {resource: deployment/my-deployment, namespace: my-namespace, condition: Available, timeoutSeconds: 300}
  delivery:
    mode: external
`},
}

func kubernetesMaterialize(values *shape) *shape {
	allowSecrets := defaultField("allowSecrets", anyFlag, document.NewBool(false),
		"Allow Secret objects. They are then readable on the desired ref.")
	return union("How the manifests are made.", "type",
		variant{"helm", object("A Helm chart: source.path is the chart.",
			requiredField("type", oneOf("helm"), "helm: render a chart."),
			requiredField("releaseName", anyText, "Name of the release."),
			requiredField("namespace", anyText, "Namespace that the chart is rendered for."),
			requiredField("values", values, "Values of the chart."),
			allowSecrets)},
		variant{"plain", object("Manifest files, copied as they are.",
			requiredField("type", oneOf("plain"), "plain: copy manifest files."),
			optionalField("paths", anyTexts, "Globs relative to source.path; null: all .yaml and .yml files."),
			allowSecrets)},
	)
}

var (
	kubernetesDelivery = union("How the manifests reach the cluster.", "mode",
		variant{"direct", object("Applied by gitopsctr.",
			requiredField("mode", oneOf("direct"), "direct: server-side apply."),
			requiredField("kubeContext", anyText, "Context of the kubeconfig."),
			defaultField("prune", anyFlag, document.NewBool(false), "Delete objects that are gone from the manifests."),
			optionalField("wait", list(object("A condition to wait for.",
				requiredField("resource", anyText, "TYPE/NAME, for example deployment/web."),
				requiredField("namespace", anyText, "Namespace of the object."),
				requiredField("condition", anyText, "Condition, for example Available, or TYPE=VALUE."),
				requiredField("timeoutSeconds", anyInteger, "How long to wait."))), "Conditions to wait for after apply, in order."))},
		variant{"external", object("Delivered by another controller from the desired ref.",
			requiredField("mode", oneOf("external"), "external: another controller delivers."),
			optionalField("observer", argoObserver, "How the delivery is observed; null: not at all, the Unit ends as MATERIALIZED."))},
	)
	argoObserver = union("An observer of the delivery.", "access",
		variant{"api", object("Argo CD's own API.",
			append(argoFields("api", "api: the Argo CD server."),
				requiredField("argocdContext", anyText, "Context of the argocd configuration."), argoTimeout)...)},
		variant{"kubernetes", object("The Application object in the cluster.",
			append(argoFields("kubernetes", "kubernetes: the Application object."),
				requiredField("kubeContext", anyText, "Context of the kubeconfig."), argoTimeout)...)},
	)
	argoTimeout = defaultField("timeoutSeconds", anyInteger, document.NewInt(600),
		"How long to wait until it is synced and healthy.")
	kubernetesInventory = list(object("A Kubernetes object.",
		requiredField("apiVersion", anyText, "API version."),
		requiredField("kind", anyText, "Kind."),
		requiredField("namespace", anyText, "Namespace; empty when the manifest has none."),
		requiredField("name", anyText, "Name.")))
	kubernetesMaterialization = object("The rendered payload.",
		requiredField("digest", text(sha256Digest), "Digest of the payload's files."),
		requiredField("mediaType", anyText, "Media type of the payload."),
		requiredField("metadata", object("",
			requiredField("renderer", anyText, "What rendered it: helm or plain."),
			requiredField("inventory", kubernetesInventory, "The objects in it, sorted."),
			optionalField("version", anyText, "Version of the renderer."),
			optionalField("releaseName", anyText, "Not used."),
			optionalField("namespace", anyText, "Not used.")), "How it was rendered."))
)

func argoFields(access, doc string) []field {
	return []field{
		requiredField("type", oneOf("argocd"), "argocd: an Argo CD Application."),
		requiredField("access", oneOf(access), doc),
		requiredField("application", anyText, "Name of the Application."),
		requiredField("applicationNamespace", anyText, "Namespace of the Application."),
	}
}
