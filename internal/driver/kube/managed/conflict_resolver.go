package managed

import (
	"context"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// A ConflictResolver applies manifests and resolves their field conflicts with controllers, such as autoscalers. For a field that a
// controller maintains, the manifest gives only the initial value. The Unit therefore cedes the field, which means that it stops
// applying it, even if it forces conflicts.
type ConflictResolver struct {
	cluster     *cluster.Cluster
	autoscalers *autoscalers
	mode        driver.Mode
	history     History
}

// NewConflictResolver returns the ConflictResolver of one deployment. declared are its objects, and prunes reports whether it deletes a live one.
func NewConflictResolver(c *cluster.Cluster, declared manifest.Objects, prunes func(context.Context, *unstructured.Unstructured) bool,
	mode driver.Mode, history History) *ConflictResolver {
	return &ConflictResolver{cluster: c, mode: mode, history: history,
		autoscalers: &autoscalers{cluster: c, declared: declared, prunes: prunes, namespaces: map[string]*scaleTargets{}}}
}

// An ApplyResult is the object that an apply leaves, with the conflicts that it has met.
type ApplyResult struct {
	Object *unstructured.Unstructured
	// Ceded are the conflicting fields that were left to controllers.
	Ceded []cluster.Conflict
	// Conflicts are the remaining conflicts with other field managers.
	Conflicts []cluster.Conflict
}

// A resolution says who gets a field that is in conflict.
type resolution int

const (
	disputed resolution = iota // the user must decide
	cede                       // the field stays with its controller
	reclaim                    // the Unit takes the field, because its controller no longer maintains it
)

// Apply sends a server-side apply, at first without force, to learn of its conflicts. If there are any, it removes the ceded fields
// from body and sends it again. That second apply is forced if it has to reclaim a field and no conflict is disputed. If one is
// disputed, options.Force decides.
func (r *ConflictResolver) Apply(ctx context.Context, body *unstructured.Unstructured, options metav1.ApplyOptions) (out ApplyResult, err error) {
	force := options.Force
	options.Force = false
	out.Object, err = r.cluster.Apply(ctx, body, options)
	conflicts := cluster.Conflicts(err)
	if len(conflicts) == 0 {
		return out, err
	}
	live, err := r.cluster.Get(ctx, manifest.IDOf(body))
	if err != nil {
		return out, err
	}
	for _, c := range conflicts {
		switch path := OwnedPath(live, c.Field); r.resolve(ctx, body, live, c, path) {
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
	out.Object, err = r.cluster.Apply(ctx, body, options)
	return out, err
}

// Settle resolves conflicts as Apply does, but sends no apply. It is for callers that leave the apply to Helm, or whose credentials
// cannot send one. It treats every field that body sets and another manager owns as a possible conflict.
//
// Settle removes the ceded fields from body, and adds the reclaimed ones to the takeover. The ApplyResult has no Object, and may list
// conflicts that the server would not report.
func (r *ConflictResolver) Settle(ctx context.Context, body, live *unstructured.Unstructured, t *Takeover) (out ApplyResult) {
	leaves := FieldsOfOthers(live, nil).Leaves()
	for _, entry := range live.GetManagedFields() {
		if entry.Manager == t.Manager || slices.Contains(t.From, entry.Manager) {
			continue
		}
		Declared(body, t.unadopted(entry).Intersection(leaves)).Iterate(func(path fieldpath.Path) {
			c := cluster.Conflict{Field: path.String(), Manager: entry.Manager}
			switch r.resolve(ctx, body, live, c, path) {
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

// controlledFields maps the field manager of a well-known controller to the name of the field that it rewrites.
var controlledFields = map[string]string{
	"cert-manager-cainjector": ".caBundle",
	"pilot-discovery":         ".failurePolicy",     // Istio enables its webhook once it is ready
	"admissionsenforcer":      ".namespaceSelector", // AKS exempts its system namespaces from webhooks
	"rollouts-controller":     ".selector",          // Argo Rollouts points Services at a revision
}

// resolve decides who gets the field of a conflict. path locates the field, and is nil if the live object no longer has it.
func (r *ConflictResolver) resolve(ctx context.Context, body, live *unstructured.Unstructured, c cluster.Conflict, path fieldpath.Path) resolution {
	if path == nil {
		return disputed
	}
	if path.Equals(replicasPath) {
		return r.resolveReplicas(ctx, body, live, c.Manager)
	}
	// The controller fills in the rules of a ClusterRole only for as long as that has an aggregationRule.
	if c.Field == ".rules" && c.Manager == "clusterrole-aggregation-controller" {
		if body.Object["aggregationRule"] == nil {
			return reclaim
		}
		return cede
	}
	if suffix, known := controlledFields[c.Manager]; known && strings.HasSuffix(c.Field, suffix) {
		return cede
	}
	if !isDeployer(c.Manager) && isPlaceholder(body, path) {
		return cede
	}
	return disputed
}

// isDeployer reports whether a field manager acts for a user, unlike a controller.
func isDeployer(manager string) bool {
	return isKubectl(manager) || strings.HasPrefix(manager, UnitPrefix) || slices.Contains(ToolManagers, manager)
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
