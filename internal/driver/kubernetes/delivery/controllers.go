package delivery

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

// An arbiter sends applies and settles their conflicts with controllers. A manifest gives only the initial value of a field that
// a controller maintains, so the Unit stops applying that field, even when it forces conflicts.
type arbiter struct {
	cluster     *cluster.Cluster
	autoscalers *autoscalers
}

// An outcome is the result of an apply.
type outcome struct {
	object *unstructured.Unstructured
	// ceded are the fields that were left to controllers, and conflicts those of other managers.
	ceded, conflicts []cluster.Conflict
}

// A ruling says who gets a field that is in conflict.
type ruling int

const (
	disputed ruling = iota // the user must decide
	cede
	reclaim // its controller is gone
)

// apply sends a server-side apply. options.Force decides the disputed conflicts. It modifies body.
func (a *arbiter) apply(ctx context.Context, body *unstructured.Unstructured, options metav1.ApplyOptions) (out outcome, err error) {
	force := options.Force
	options.Force = false
	out.object, err = a.cluster.Apply(ctx, body, options)
	conflicts := cluster.Conflicts(err)
	if len(conflicts) == 0 {
		return out, err
	}
	live, err := a.cluster.Get(ctx, manifest.IDOf(body))
	if err != nil {
		return out, err
	}
	for _, c := range conflicts {
		switch path := ownedPath(live, c.Field); a.rule(ctx, body, live, c, path) {
		case cede:
			out.ceded = append(out.ceded, c)
			removeField(body, path)
		case reclaim:
			options.Force = true
		case disputed:
			out.conflicts = append(out.conflicts, c)
		}
	}
	if len(out.conflicts) > 0 {
		options.Force = force
	}
	out.object, err = a.cluster.Apply(ctx, body, options)
	return out, err
}

// controlledFields are the last path elements of fields that well-known controllers rewrite, by field manager.
var controlledFields = map[string]string{
	"cert-manager-cainjector": ".caBundle",
	"pilot-discovery":         ".failurePolicy",     // Istio enables its webhook once it is ready
	"admissionsenforcer":      ".namespaceSelector", // AKS exempts its system namespaces from webhooks
	"rollouts-controller":     ".selector",          // Argo Rollouts points Services at a revision
}

func (a *arbiter) rule(ctx context.Context, body, live *unstructured.Unstructured, c cluster.Conflict, path fieldpath.Path) ruling {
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
	return strings.HasPrefix(manager, "kubectl") || strings.HasPrefix(manager, managerPrefix) || slices.Contains(adoptable, manager)
}

// isPlaceholder reports whether a manifest leaves a CA bundle, or a key of a Secret or ConfigMap, for a controller to fill in.
// Other empty values can have a meaning, such as a NetworkPolicy without rules.
func isPlaceholder(body *unstructured.Unstructured, path fieldpath.Path) bool {
	const encodedNewline = "Cg==" // the traditional placeholder, from the time when caBundle was required
	text, _ := fieldAt(body.Object, path).(string)
	if strings.HasSuffix(path.String(), ".caBundle") {
		return text == "" || text == encodedNewline
	}
	return text == "" && manifest.IDOf(body).Is("", "Secret", "ConfigMap") && strings.HasPrefix(path.String(), ".data.")
}

// ownedPath finds the field that a conflict names. It returns nil if the object no longer has it.
func ownedPath(live *unstructured.Unstructured, field string) (path fieldpath.Path) {
	if live == nil {
		return nil
	}
	fieldsOfOthers(live, nil).Iterate(func(p fieldpath.Path) {
		if p.String() == field {
			path = p.Copy()
		}
	})
	return path
}

// removeField deletes one field and keeps its parents.
func removeField(o *unstructured.Unstructured, path fieldpath.Path) {
	parent, _ := fieldAt(o.Object, path[:len(path)-1]).(map[string]any)
	if name := path[len(path)-1].FieldName; name != nil {
		delete(parent, *name)
	}
}

// fieldAt returns the value at a path, or nil.
func fieldAt(node any, path fieldpath.Path) any {
	for _, e := range path {
		fields, _ := node.(map[string]any)
		items, _ := node.([]any)
		if e.FieldName != nil {
			node = fields[*e.FieldName]
		} else if i := slices.IndexFunc(items, func(item any) bool { return selects(e, item) }); i >= 0 {
			node = items[i]
		} else {
			return nil
		}
	}
	return node
}
