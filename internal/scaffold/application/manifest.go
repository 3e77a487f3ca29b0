package application

import (
	"cmp"
	"encoding/json"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/gitopsctr/gitopsctr/internal/base/imageref"
)

var (
	workloadKinds = strings.Fields("Deployment StatefulSet DaemonSet ReplicaSet ReplicationController Job CronJob Pod Rollout DeploymentConfig")
	// sharedKinds may be declared by several Units.
	sharedKinds = strings.Fields("Namespace CustomResourceDefinition")
	// clusterKinds have no namespace, and neither do sharedKinds and those whose name starts with Cluster.
	clusterKinds = strings.Fields(`PersistentVolume StorageClass PriorityClass IngressClass GatewayClass RuntimeClass APIService
		MutatingWebhookConfiguration ValidatingWebhookConfiguration`)
	// toolGroups are the API groups of files that look like manifests, but configure a program outside the cluster.
	toolGroups = strings.Fields(`skaffold kustomize.config.k8s.io builtin gitopsctr.io unit.gitopsctr.io backstage.io scaffolder.backstage.io
		kind.x-k8s.io k3d.io eksctl.io kpt.dev deploy.cloud.google.com garden.io score.dev`)
)

// An object is a Kubernetes object. Its namespace is "" if the manifest names none.
type object struct{ kind, namespace, name string }

func (o object) String() string { return o.kind + " " + o.name }

func (o object) isWorkload() bool { return slices.Contains(workloadKinds, o.kind) }

func (o object) isShared() bool { return slices.Contains(sharedKinds, o.kind) }

func (o object) isNamespaced() bool {
	return !o.isShared() && !slices.Contains(clusterKinds, o.kind) && !strings.HasPrefix(o.kind, "Cluster")
}

// contents summarizes manifests.
type contents struct {
	objects []object
	// images maps the name of each container image to the name that a kustomization's images field gives it, or else to itself.
	images map[string]string
	// containers have the images as the manifests write them.
	containers []container
	hasSecrets bool
}

type container struct{ name, reference string }

func (c *contents) hasWorkload() bool { return slices.ContainsFunc(c.objects, object.isWorkload) }

func (c *contents) imageNames() []string { return slices.Sorted(maps.Keys(c.images)) }

// namespace returns the namespace that the manifests name, or "". If there are workloads, all of them must name one.
func (c *contents) namespace() string {
	workloads := filter(c.objects, object.isWorkload)
	if len(workloads) == 0 {
		return c.anyNamespace()
	}
	if slices.ContainsFunc(workloads, func(o object) bool { return o.namespace == "" }) {
		return ""
	}
	return workloads[0].namespace
}

// anyNamespace returns the first namespace that an object names, or "".
func (c *contents) anyNamespace() (namespace string) {
	for _, o := range c.objects {
		namespace = cmp.Or(namespace, o.namespace)
	}
	return namespace
}

// add adds other manifests, with their images under the names that they have there in the end.
func (c *contents) add(other contents) {
	c.objects = append(c.objects, other.objects...)
	c.containers = append(c.containers, other.containers...)
	c.hasSecrets = c.hasSecrets || other.hasSecrets
	for _, name := range other.images {
		c.addImage(name)
	}
}

func (c *contents) addImage(name string) {
	if c.images == nil {
		c.images = map[string]string{}
	}
	c.images[name] = name
}

// A manifestFile is a YAML or JSON file, read as manifests.
type manifestFile struct {
	contents
	// typed reports that a document has an apiVersion and a kind.
	typed bool
	// forTool reports a file of Skaffold, kind or a similar program, and forController one with objects of Argo CD or Flux.
	forTool, forController bool
	// invalid reports a document that is no Kubernetes object, such as a template.
	invalid bool
}

func (f manifestFile) hasWorkload() bool { return f.contents.hasWorkload() }

var (
	documentStart = regexp.MustCompile(`(?m)^---`)
	// typeFields matches the start of a manifest in a document that cannot be parsed.
	typeFields = regexp.MustCompile(`(?m)^apiVersion: .*\n(?:.*\n)*?kind: |^kind: .*\n(?:.*\n)*?apiVersion: `)
	// controllerType matches an object of Argo CD or Flux in such a document.
	controllerType = regexp.MustCompile(`(?m)^apiVersion: ["']?(argoproj\.io/.*\nkind: ["']?App|\S+\.fluxcd\.io/)`)
)

// manifestAt reads a file. A missing one has no objects.
func (r *Repository) manifestAt(file string) manifestFile {
	f, known := r.manifests[file]
	if known {
		return f
	}
	data, _ := fs.ReadFile(r.tree, file) // a build or a deployment reports a missing file
	text := strings.TrimPrefix(string(data), "\uFEFF")
	if mayHaveKind(text) {
		for _, document := range documentStart.Split(text, -1) {
			f.addDocument(document)
		}
		f.invalid = f.invalid || (isJSON(file) && !json.Valid([]byte(text))) // of several values, a Unit would read only the first
	}
	r.manifests[file] = f
	return f
}

// mayHaveKind reports whether a document of a file may have the top-level field kind. It spares parsing large files of other
// types as YAML, such as API descriptions.
func mayHaveKind(text string) bool {
	if !strings.Contains(text, "kind") {
		return false
	}
	if json.Valid([]byte(text)) {
		var fields struct{ Kind string }
		return json.Unmarshal([]byte(text), &fields) == nil && fields.Kind != ""
	}
	topIndent := len(text)
	for line := range strings.Lines(text) {
		if rest, startsDocument := strings.CutPrefix(line, "---"); startsDocument {
			line = rest
			topIndent = len(text)
		}
		content := strings.TrimLeft(line, " \t\r\n")
		indent := len(line) - len(content)
		if content == "" || content[0] == '#' || indent > topIndent {
			continue
		}
		topIndent = indent
		if content[0] == '{' || strings.HasPrefix(strings.TrimLeft(content, `"'`), "kind") {
			return true
		}
	}
	return false
}

func (f *manifestFile) addDocument(text string) {
	var fields map[string]any
	if yaml.Unmarshal([]byte(text), &fields) != nil {
		f.invalid = true
		f.typed = f.typed || typeFields.MatchString(text)
		f.forController = f.forController || controllerType.MatchString(text)
	} else if fields != nil {
		f.addObject(fields)
	}
}

func (f *manifestFile) addObject(fields map[string]any) {
	apiVersion, _ := fields["apiVersion"].(string)
	kind, _ := fields["kind"].(string)
	if items, isList := fields["items"].([]any); isList && strings.HasSuffix(kind, "List") {
		for _, item := range items {
			itemFields, _ := item.(map[string]any)
			f.addObject(itemFields)
		}
		return
	}
	metadata, _ := fields["metadata"].(map[string]any)
	o := object{kind: kind}
	o.name, _ = metadata["name"].(string)
	o.namespace, _ = metadata["namespace"].(string)
	group, _, _ := strings.Cut(apiVersion, "/")
	isTyped := apiVersion != "" && kind != ""
	isArgo := group == "argoproj.io" && strings.HasPrefix(kind, "App")
	f.typed = f.typed || isTyped
	f.invalid = f.invalid || !isTyped || o.name == ""
	f.forTool = f.forTool || slices.Contains(toolGroups, group) || (isTyped && metadata == nil)
	f.forController = f.forController || isArgo || strings.HasSuffix(group, ".fluxcd.io")
	f.hasSecrets = f.hasSecrets || (kind == "Secret" && (hasValues(fields["data"]) || hasValues(fields["stringData"])))
	f.objects = append(f.objects, o)
	f.addContainers(fields)
}

// hasValues reports whether the data of a Secret has a value. An empty one is filled in by a controller.
func hasValues(data any) bool {
	values, _ := data.(map[string]any)
	return slices.ContainsFunc(slices.Collect(maps.Values(values)), func(value any) bool { return value != nil && value != "" })
}

// addContainers adds the containers at any depth of an object.
func (c *contents) addContainers(fields map[string]any) {
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		if nested, ok := fields[key].(map[string]any); ok {
			c.addContainers(nested)
		}
		if key != "containers" && key != "initContainers" {
			continue
		}
		items, _ := fields[key].([]any)
		for _, item := range items {
			itemFields, _ := item.(map[string]any)
			name, _ := itemFields["name"].(string)
			if reference, _ := itemFields["image"].(string); reference != "" {
				c.addImage(imageref.Parse(reference).Name)
				c.containers = append(c.containers, container{name, reference})
			}
		}
	}
}
