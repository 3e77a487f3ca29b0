package helm

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	release "helm.sh/helm/v4/pkg/release/v1"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// An object is a manifest of a revision, with the namespace that it will have.
type object struct {
	manifest.Object
	// hook lists the phases in which the step runs it, if it is a hook.
	hook string
	// unknown and sensitive are the JSON Pointers of fields that will differ at the apply, and that depend on secret values.
	unknown, sensitive []string
}

// A parser caches the documents of one operation, because most are the same in every rendering and revision.
type parser struct {
	mu    sync.Mutex
	known map[string]func() (manifest.Objects, error)
}

const sourceComment = "\n---\n# Source: "

func (p *parser) parse(text string) (all manifest.Objects, _ error) {
	for i, part := range strings.Split("\n"+text, sourceComment) {
		if i > 0 {
			part = sourceComment + part
		}
		objects, err := p.reader(strings.TrimSpace(part))()
		if err != nil {
			return nil, err
		}
		all = append(all, objects...)
	}
	return all, nil
}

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
func (o *operation) objectsOf(text string) ([]object, error) {
	parsed, err := o.parser.parse(text)
	o.secrets.add(parsed.SecretValues())
	var objects []object
	for _, p := range parsed {
		p.ID = o.place(p.ID)
		objects = append(objects, object{Object: p})
	}
	return objects, err
}

// A rendering holds the objects of a revision, which is stored or comes from a dry run.
type rendering struct {
	revision             *release.Release
	objects, hooks, crds []object
}

// read parses a revision.
func (o *operation) read(revision *release.Release) (*rendering, error) {
	objects, err := o.objectsOf(revision.Manifest)
	if err != nil {
		return nil, err
	}
	r := &rendering{revision: revision, objects: objects}
	for _, hook := range revision.Hooks {
		if slices.Equal(hook.Events, []release.HookEvent{release.HookTest}) {
			continue
		}
		hooks, err := o.objectsOf("---\n# Source: " + hook.Path + "\n" + hook.Manifest)
		if err != nil {
			return nil, err
		}
		r.hooks = append(r.hooks, hooks...)
	}
	secrets := secrecyOf(revision)
	secrets.mark(r.objects)
	secrets.mark(r.hooks)
	return r, nil
}

// hooksOf returns the hooks that run before or after a step.
func (r *rendering) hooksOf(s step) (hooks []object) {
	for _, b := range r.hooks {
		phases := slices.DeleteFunc([]string{"pre-" + string(s), "post-" + string(s)}, func(phase string) bool { return !b.RunsIn(manifest.Phase(phase)) })
		if b.hook = strings.Join(phases, " and "); b.hook != "" {
			hooks = append(hooks, b)
		}
	}
	return hooks
}

// clusterScoped are the built-in kinds without a namespace that charts commonly have, for plans without a cluster.
var clusterScoped = []string{"APIService", "CSIDriver", "ClusterRole", "ClusterRoleBinding", "CustomResourceDefinition", "IngressClass",
	"MutatingWebhookConfiguration", "Namespace", "PersistentVolume", "PriorityClass", "RuntimeClass", "StorageClass",
	"ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding", "ValidatingWebhookConfiguration"}

func (o *operation) place(id manifest.ID) manifest.ID {
	if o.cluster != nil {
		return o.cluster.Place(id, o.spec.Namespace)
	}
	if id.Namespace = cmp.Or(id.Namespace, o.spec.Namespace); slices.Contains(clusterScoped, id.Kind) {
		id.Namespace = ""
	}
	return id
}

// generatedSecrets redacts the values of a release's Secrets from its own plan and errors. They stay out of the run's Masker,
// because charts also put host names and whole configuration files into Secrets. It is safe for concurrent use.
type generatedSecrets struct {
	mu    sync.Mutex
	forms []string
}

// minGenerated is the length of the shortest passwords that common charts generate. Shorter values are mostly user names.
const minGenerated = 10

func (g *generatedSecrets) add(values []string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, value := range values {
		if len(value) >= minGenerated {
			g.forms = append(g.forms, driver.SecretForms(value)...)
		}
	}
}

func (g *generatedSecrets) replacer() *strings.Replacer {
	g.mu.Lock()
	defer g.mu.Unlock()
	slices.SortFunc(g.forms, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) }) // the first match wins
	g.forms = slices.Compact(g.forms)
	var pairs []string
	for _, form := range g.forms {
		pairs = append(pairs, form, "***")
	}
	return strings.NewReplacer(pairs...)
}

func (g *generatedSecrets) redact(text string) string { return g.replacer().Replace(text) }
