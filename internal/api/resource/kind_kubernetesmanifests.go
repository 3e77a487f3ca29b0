package resource

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// kubernetesManifests is the kind of docs/spec/g-drivers.md, section 5.
var kubernetesManifests = UnitKind{
	Kind: "KubernetesManifests", Driver: "kubernetes-manifests", DriverVersion: 1,
	shapes: unitShapes{
		authored: unitSpec("Kubernetes manifests, plain or from a Helm chart or a kustomization.",
			specSchemaField,
			authoredSourceField(),
			requiredField("materialize", kubernetesMaterialize(unitBindings, referenceOrText, unitReference.template()), "How the manifests are rendered."),
			requiredField("delivery", kubernetesDelivery(authoredCluster), "How the manifests reach the cluster."),
		),
		desired: unitSpec("Kubernetes manifests that were rendered into the desired ref.",
			specSchemaField,
			desiredSourceField(),
			requiredField("materialize", kubernetesMaterialize(materializedObject, anyText, anyValue), "How the manifests were rendered."),
			requiredField("delivery", kubernetesDelivery(desiredCluster), "How the manifests reach the cluster."),
			desiredInputsField(),
			resolvedInputsField(),
			optionalField("materialization", kubernetesMaterialization, "The rendered payload."),
		),
		result: union("What was delivered or observed.", "",
			variant{"applied", object("Direct delivery.",
				requiredField("applied", object("",
					requiredField("manifestDigest", anyText, "Digest of the applied payload."),
					requiredField("inventory", kubernetesInventory, "The applied objects.")), "The applied configuration."))},
			variant{"observed", object("Delivery by Argo CD.",
				requiredField("observed", object("",
					requiredField("application", anyText, "Name of the Argo CD Application."),
					requiredField("desiredRevision", anyText, "Desired commit that it had synced."),
					requiredField("syncStatus", oneOf("Synced"), "Sync status."),
					requiredField("healthStatus", oneOf("Healthy"), "Health status.")), "The outcome of the deployment."))},
		),
	},
	templates: []templatePlace{
		{path: []string{"materialize", "values"}}, {path: []string{"materialize", "images"}}, {path: []string{"materialize", "patches"}},
		{path: []string{"delivery", "cluster"}, typed: authoredCluster},
	},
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
  # For a kustomization at source.path, write type: kustomize.
  materialize:
    type: plain
    paths: ["MANIFESTS**/*.yaml", "MANIFESTS**/*.yml"]  # relative to source.path
  # external publishes the manifests for a controller that reads the desired ref, such as Argo CD or Flux. To apply them from here:
  # delivery:
  #   mode: direct
  #   kubeContext: my-cluster  # a context of the job's kubeconfig
  #   namespace: my-namespace  # for objects that have none
  #   deletionPolicy: delete   # delete the objects when the Unit is deleted
  #   prune: true              # delete objects that are gone from the manifests
  #   wait:
  #     - {resource: deployment/my-deployment, namespace: my-namespace, condition: Current, timeoutSeconds: 300}
  delivery:
    mode: external
`},
}

// kubernetesMaterialize takes the shapes of a mapping, a string and any value, which accept references in an authored Unit.
func kubernetesMaterialize(values, str, value *shape) *shape {
	allowSecrets := defaultField("allowSecrets", anyFlag, document.NewBool(false),
		"Allow Secret objects. They are then readable on the desired ref.")
	return union("How the manifests are rendered.", "type",
		variant{"helm", object("A Helm chart: source.path is the chart.",
			requiredField("type", oneOf("helm"), "helm: render a chart."),
			requiredField("releaseName", anyText, "Name of the release."),
			requiredField("namespace", anyText, "Namespace that the chart is rendered for."),
			requiredField("values", values, "Values of the chart."),
			allowSecrets,
			addedField("valuesFiles", anyTexts, "Values files, relative to source.path. Later files and values take precedence."),
			addedField("kubeVersion", anyText, "Kubernetes version for .Capabilities.KubeVersion."),
			addedField("apiVersions", anyTexts, "Additional API versions for .Capabilities.APIVersions."))},
		variant{"plain", object("Manifest files, copied as they are.",
			requiredField("type", oneOf("plain"), "plain: copy manifest files."),
			optionalField("paths", anyTexts, "Globs relative to source.path; null: all .yaml and .yml files."),
			allowSecrets)},
		variant{"kustomize", object("A kustomization: source.path is its directory.",
			field{name: "type", shape: oneOf("kustomize"), doc: "kustomize: build a kustomization.", presence: required, added: true},
			omittedField("images", list(object("An image to replace.",
				requiredField("name", anyText, "Name of the image in the manifests."),
				omittedField("newName", str, "New name, or a complete reference with a tag or digest."),
				omittedField("newTag", str, "New tag."),
				omittedField("digest", str, "New digest."))), "Images to set in the kustomization."),
			omittedField("patches", list(object("A patch.",
				requiredField("patch", value, "A strategic merge patch or a JSON Patch, as a structure or a string."),
				omittedField("target", kustomizeTarget, "The objects to patch."))), "Patches to append to those of the kustomization."),
			allowSecrets)},
	)
}

// kubernetesDelivery takes the shape of a cluster, which accepts references in an authored Unit.
func kubernetesDelivery(cluster *shape) *shape {
	direct := func(where field) *shape {
		return object("Applied by gitopsctr.",
			requiredField("mode", oneOf("direct"), "direct: server-side apply."),
			where,
			defaultField("prune", anyFlag, document.NewBool(false), "Delete objects that are gone from the manifests."),
			optionalField("wait", list(object("A condition to wait for.",
				requiredField("resource", anyText, "TYPE/NAME, for example deployment/web."),
				requiredField("namespace", anyText, "Namespace of the object."),
				requiredField("condition", anyText, "Current (fully rolled out), a condition type such as Ready, or TYPE=VALUE."),
				requiredField("timeoutSeconds", anyInteger, "How long to wait."))), "Conditions to wait for after apply, in order."),
			addedField("namespace", anyText, "Namespace of objects that have none. Default: that of the kubeconfig context."),
			addedField("forceConflicts", anyFlag, "Take back fields that another field manager has changed, in every run."),
			addedField("recreate", anyFlag, "Delete and create an object when an immutable field changes."),
			addedField("timeoutSeconds", integer(0, 1), "Time limit of each Helm hook, each deletion and waitForWorkloads. Default: 600."),
			addedField("createNamespace", anyFlag, "Create the Unit's namespace if it is missing. It is never deleted."),
			addedField("waitForWorkloads", anyFlag, "Wait until all Deployments, StatefulSets, DaemonSets and Pods are ready and all Jobs are complete."),
			deletionPolicyField("GITOPSCTR_DELETE_OBJECTS"))
	}
	return union("How the manifests reach the cluster.", "mode",
		variant{"direct", union("Applied by gitopsctr.", "",
			variant{"cluster", direct(field{name: "cluster", shape: cluster, presence: required, added: true,
				doc: "The cluster, in place of kubeContext. It accepts references."})},
			variant{"", direct(requiredField("kubeContext", anyText, "Context of the kubeconfig."))})},
		variant{"external", object("Delivered by another controller from the desired ref.",
			requiredField("mode", oneOf("external"), "external: another controller delivers."),
			optionalField("observer", argoObserver, "How the delivery is observed; null: not at all, the Unit ends as MATERIALIZED."))},
	)
}

var (
	kustomizeTarget = object("A selector of objects.",
		omittedField("group", anyText, "API group."),
		omittedField("version", anyText, "API version."),
		omittedField("kind", anyText, "Kind."),
		omittedField("name", anyText, "Name, as a regular expression."),
		omittedField("namespace", anyText, "Namespace."),
		omittedField("labelSelector", anyText, "Label selector."),
		omittedField("annotationSelector", anyText, "Annotation selector."))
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
			requiredField("renderer", anyText, "What rendered it: helm, plain or kustomize."),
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
