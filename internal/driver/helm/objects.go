package helm

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// An object is a manifest of a revision, with the namespace that it will have.
type object struct {
	manifest.Object
	// hook names the phases in which the step runs the object, such as "pre-upgrade". It is "" for a regular object.
	hook string
	// unknown lists the JSON Pointers of the fields whose values are known only at the apply.
	unknown []string
	// later is the same object in the rendering that has shown those fields to differ, or nil.
	later *object
	// expected is the same object in a rendering with the expected values, or nil.
	expected *object
	// sensitive lists the JSON Pointers of the fields that depend on secret values.
	sensitive []string
}

// A parser parses the manifests of one release. It caches each document, because most are the same in every rendering and
// revision.
type parser struct {
	// namespace is that of the release. cluster is nil in a plan without access to it.
	namespace string
	cluster   *cluster.Cluster
	secrets   *redactor

	mu sync.Mutex
	// known holds the function that reader has returned for each text.
	known map[string]func() (manifest.Objects, error)
}

// sourceComment precedes the output of each template in a rendered chart.
const sourceComment = "\n---\n# Source: "

// splitDocuments splits a rendered chart before each "# Source:" comment.
//
// The parts are not trimmed, because whitespace at their end may belong to a YAML block scalar. Each loses only its final line
// feed, which manifest.Read adds again.
func splitDocuments(text string) (parts []string) {
	for i, part := range strings.Split("\n"+strings.TrimSuffix(text, "\n"), sourceComment) {
		if i > 0 {
			part = sourceComment + part
		}
		parts = append(parts, strings.TrimPrefix(part, "\n"))
	}
	return parts
}

// parse parses a rendered chart. It caches its documents separately.
func (p *parser) parse(text string) (all manifest.Objects, _ error) {
	for _, part := range splitDocuments(text) {
		objects, err := p.reader(part)()
		if err != nil {
			return nil, err
		}
		all = append(all, objects...)
	}
	return all, nil
}

// reader returns a function that parses text on its first call and then returns the cached result.
func (p *parser) reader(text string) func() (manifest.Objects, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.known == nil {
		p.known = map[string]func() (manifest.Objects, error){}
	}
	if p.known[text] == nil {
		p.known[text] = sync.OnceValues(func() (manifest.Objects, error) {
			return manifest.Read(map[string][]byte{"the rendered chart": []byte(text)})
		})
	}
	return p.known[text]
}

// objectsOf parses manifests, and registers the values of their Secrets.
func (p *parser) objectsOf(text string) ([]object, error) {
	parsed, err := p.parse(text)
	p.secrets.addManifests(parsed, p.namespace)
	var objects []object
	for _, obj := range parsed {
		obj.ID = p.place(obj.ID)
		objects = append(objects, object{Object: obj})
	}
	return objects, err
}

// clusterScoped are the built-in kinds without a namespace that charts commonly have. A plan without a cluster uses this list,
// because it cannot ask the server.
var clusterScoped = []string{"APIService", "CSIDriver", "ClusterRole", "ClusterRoleBinding", "CustomResourceDefinition", "IngressClass",
	"MutatingWebhookConfiguration", "Namespace", "PersistentVolume", "PriorityClass", "RuntimeClass", "StorageClass",
	"ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding", "ValidatingWebhookConfiguration"}

// place returns id with the namespace that the object has in the cluster. The default is the release's namespace, and a
// cluster-scoped object has none.
func (p *parser) place(id manifest.ID) manifest.ID {
	if p.cluster != nil {
		return p.cluster.WithNamespace(id, p.namespace)
	}
	id.Namespace = cmp.Or(id.Namespace, p.namespace)
	if slices.Contains(clusterScoped, id.Kind) {
		id.Namespace = ""
	}
	return id
}

// A rendering holds the objects of a revision, which is stored or comes from a dry run.
type rendering struct {
	revision             *release.Release
	objects, hooks, crds []object
	// hidesLookups is set if the chart has looked up a Secret, and the fields that depend on it could not be found.
	hidesLookups bool
	// unmatched has the indexes of the patches that have selected no object in a dry run.
	unmatched []int
}

// read parses the objects and hooks of a revision, except test hooks, and registers their secrets for redaction.
func (p *parser) read(revision *release.Release) (*rendering, error) {
	objects, err := p.objectsOf(revision.Manifest)
	if err != nil {
		return nil, err
	}
	r := &rendering{revision: revision, objects: objects}
	for _, hook := range revision.Hooks {
		if slices.Equal(hook.Events, []release.HookEvent{release.HookTest}) {
			continue
		}
		hooks, err := p.objectsOf("---\n# Source: " + hook.Path + "\n" + hook.Manifest)
		if err != nil {
			return nil, err
		}
		r.hooks = append(r.hooks, hooks...)
	}
	secrets := secrecyOf(revision)
	secrets.mark(r.objects)
	secrets.mark(r.hooks)
	p.secrets.addDerived(r)
	return r, nil
}

// hooksOf returns the hooks that run before or after a step.
func (r *rendering) hooksOf(s step) (hooks []object) {
	for _, obj := range r.hooks {
		var phases []string
		for _, phase := range []string{"pre-" + string(s), "post-" + string(s)} {
			if obj.RunsIn(manifest.Phase(phase)) {
				phases = append(phases, phase)
			}
		}
		obj.hook = strings.Join(phases, " and ")
		if obj.hook != "" {
			hooks = append(hooks, obj)
		}
	}
	return hooks
}
