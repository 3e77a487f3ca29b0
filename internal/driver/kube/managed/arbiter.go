package managed

import (
	"context"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// An Arbiter sends applies and settles their conflicts with controllers. A manifest gives only the initial value of a field that
// a controller maintains, so the Unit stops applying that field, even when it forces conflicts.
type Arbiter struct {
	cluster     *cluster.Cluster
	autoscalers *autoscalers
	rolledBack  bool
}

// NewArbiter returns the Arbiter of one deployment. declared are its objects, and prunes reports whether it deletes a live one.
// rolledBack is set if it deploys a rollback.
func NewArbiter(c *cluster.Cluster, declared manifest.Objects, prunes func(context.Context, *unstructured.Unstructured) bool, rolledBack bool) *Arbiter {
	return &Arbiter{cluster: c, rolledBack: rolledBack,
		autoscalers: &autoscalers{cluster: c, declared: declared, prunes: prunes, namespaces: map[string]*scaleTargets{}}}
}

// An Outcome is the result of an apply.
type Outcome struct {
	Object *unstructured.Unstructured
	// Ceded are the fields that were left to controllers, and Conflicts those of other managers.
	Ceded, Conflicts []cluster.Conflict
}

// A ruling says who gets a field that is in conflict.
type ruling int

const (
	disputed ruling = iota // the user must decide
	cede
	reclaim // its controller is gone
)

// Apply sends a server-side apply. options.Force decides the disputed conflicts. It modifies body.
func (a *Arbiter) Apply(ctx context.Context, body *unstructured.Unstructured, options metav1.ApplyOptions) (out Outcome, err error) {
	force := options.Force
	options.Force = false
	out.Object, err = a.cluster.Apply(ctx, body, options)
	conflicts := cluster.Conflicts(err)
	if len(conflicts) == 0 {
		return out, err
	}
	live, err := a.cluster.Get(ctx, manifest.IDOf(body))
	if err != nil {
		return out, err
	}
	for _, c := range conflicts {
		switch path := OwnedPath(live, c.Field); a.rule(ctx, body, live, c, path) {
		case cede:
			out.Ceded = append(out.Ceded, c)
			RemoveField(body, path)
		case reclaim:
			options.Force = true
		case disputed:
			out.Conflicts = append(out.Conflicts, c)
		}
	}
	if len(out.Conflicts) > 0 {
		options.Force = force
	}
	out.Object, err = a.cluster.Apply(ctx, body, options)
	return out, err
}

// Settle decides the conflicts of a manifest from the live object alone, for a write that Apply does not send. It removes the
// ceded fields from body, and adds those of a controller that is gone to the takeover. The Outcome has no Object,
// and may list conflicts that the server would not report.
func (a *Arbiter) Settle(ctx context.Context, body, live *unstructured.Unstructured, t *Takeover) (out Outcome) {
	leaves := FieldsOfOthers(live, nil).Leaves()
	for _, entry := range live.GetManagedFields() {
		if entry.Manager == t.Manager || slices.Contains(t.From, entry.Manager) {
			continue
		}
		Declared(body, FieldsOf(entry).Intersection(leaves)).Iterate(func(path fieldpath.Path) {
			c := cluster.Conflict{Field: path.String(), Manager: entry.Manager}
			switch a.rule(ctx, body, live, c, path) {
			case cede:
				out.Ceded = append(out.Ceded, c)
				RemoveField(body, path)
			case reclaim:
				t.Fields = append(t.Fields, path.Copy())
			case disputed:
				if !sameAt(body, live, path) && !t.Resolves(c) {
					out.Conflicts = append(out.Conflicts, c)
				}
			}
		})
	}
	return out
}

// controlledFields are the last path elements of fields that well-known controllers rewrite, by field manager.
var controlledFields = map[string]string{
	"cert-manager-cainjector": ".caBundle",
	"pilot-discovery":         ".failurePolicy",     // Istio enables its webhook once it is ready
	"admissionsenforcer":      ".namespaceSelector", // AKS exempts its system namespaces from webhooks
	"rollouts-controller":     ".selector",          // Argo Rollouts points Services at a revision
}

func (a *Arbiter) rule(ctx context.Context, body, live *unstructured.Unstructured, c cluster.Conflict, path fieldpath.Path) ruling {
	suffix, known := controlledFields[c.Manager]
	switch {
	case path == nil:
	case path.Equals(replicasPath):
		return a.autoscalers.rule(ctx, body, live, c.Manager)
	case c.Field == ".rules" && c.Manager == "clusterrole-aggregation-controller":
		if body.Object["aggregationRule"] == nil {
			return reclaim
		}
		return cede
	case known && strings.HasSuffix(c.Field, suffix), !isDeployer(c.Manager) && isPlaceholder(body, path):
		return cede
	}
	return disputed
}

// isDeployer reports whether a field manager acts for a user, unlike a controller.
func isDeployer(manager string) bool {
	return isKubectl(manager) || strings.HasPrefix(manager, UnitPrefix) || slices.Contains(Tools, manager)
}

// isPlaceholder reports whether a manifest leaves a CA bundle, or a key of a Secret or ConfigMap, for a controller to fill in.
// Other empty values can have a meaning, such as a NetworkPolicy without rules.
func isPlaceholder(body *unstructured.Unstructured, path fieldpath.Path) bool {
	const encodedNewline = "Cg==" // the traditional placeholder, from the time when caBundle was required
	text, _ := FieldAt(body.Object, path).(string)
	if strings.HasSuffix(path.String(), ".caBundle") {
		return text == "" || text == encodedNewline
	}
	return text == "" && manifest.IDOf(body).Is("", "Secret", "ConfigMap") && strings.HasPrefix(path.String(), ".data.")
}
