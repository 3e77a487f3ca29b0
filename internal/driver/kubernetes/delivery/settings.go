package delivery

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver/kubernetes/manifest"
)

// defaultTimeout is long because finalizers of load balancers and volumes need minutes.
const defaultTimeout = 10 * time.Minute

// settings are the parts of a desired spec that control delivery.
type settings struct {
	external               bool
	context, namespace     string
	prune, force, recreate bool
	deletion               resource.DeletionPolicy
	// kubeconfig is the Unit's own setting of KUBECONFIG, if any.
	kubeconfig string
	// timeout bounds each hook and each deletion.
	timeout time.Duration
	waits   []condition

	helm                          bool
	releaseName, releaseNamespace string
	digest                        string
}

func parseSettings(spec *document.Node) settings {
	delivery, materialize := spec.Get("delivery"), spec.Get("materialize")
	enabled := func(name string) bool { return !delivery.Get(name).IsNull() && delivery.Get(name).Bool }
	s := settings{
		external: delivery.Get("mode").Str() == "external",
		context:  delivery.Get("kubeContext").Str(), namespace: delivery.Get("namespace").Str(),
		prune: enabled("prune"), force: enabled("forceConflicts"), recreate: enabled("recreate"),
		kubeconfig: cmp.Or(spec.Path("env", "KUBECONFIG").Str(), spec.Path("secretEnv", "KUBECONFIG").Str()),
		deletion:   resource.DeletionPolicy(delivery.Get("deletionPolicy").Str()),
		timeout:    cmp.Or(timeoutOf(delivery), defaultTimeout),

		helm:        materialize.Get("type").Str() == "helm",
		releaseName: materialize.Get("releaseName").Str(), releaseNamespace: materialize.Get("namespace").Str(),
		digest: spec.Path("materialization", "digest").Str(),
	}
	if waits := delivery.Get("wait"); !waits.IsNull() {
		for i, w := range waits.Items() {
			name, value, _ := strings.Cut(w.Get("condition").Str(), "=")
			s.waits = append(s.waits, condition{
				resource: w.Get("resource").Str(), namespace: w.Get("namespace").Str(), name: name, value: cmp.Or(value, "True"),
				timeout: timeoutOf(w), pointer: fmt.Sprintf("/delivery/wait/%d", i),
			})
		}
	}
	return s
}

func timeoutOf(parent *document.Node) time.Duration {
	n := parent.Get("timeoutSeconds")
	if n.IsNull() {
		return 0
	}
	seconds, _ := n.Int64()
	return time.Duration(seconds) * time.Second
}

// split separates hooks from regular objects. Only charts have hooks; kubectl and kustomize ignore the annotation too.
func (s settings) split(all manifest.Objects) (regular, hooks manifest.Objects) {
	if !s.helm {
		return all, nil
	}
	regular, hooks, tests := all.SplitHooks()
	for _, test := range tests {
		if slices.ContainsFunc(s.waits, func(c condition) bool { return c.names(test.ID) }) {
			regular = append(regular, test)
		}
	}
	// An awaited test may need the ServiceAccounts and ConfigMaps among the test hooks.
	if slices.ContainsFunc(regular, manifest.Object.IsHook) {
		regular = append(regular, slices.DeleteFunc(tests, func(o manifest.Object) bool { return runsToCompletion(o.ID) })...)
	}
	return regular, hooks
}
