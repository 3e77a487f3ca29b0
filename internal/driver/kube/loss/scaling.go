package loss

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// ByScaling returns the deletions of the claims that an update of a StatefulSet causes. update.After must be the whole resulting
// object, because a missing replica count means one replica. A claim that cannot be read is assumed to exist.
func ByScaling(ctx context.Context, c *cluster.Cluster, update diff.Change) (deletions []diff.Change) {
	for _, id := range claimsOfRemovedPods(update) {
		if c != nil && isGone(ctx, c, id) {
			continue
		}
		deletions = append(deletions, diff.Change{ID: id, Action: diff.Destroy,
			Notes: []string{update.String() + " is scaled down, and has whenScaled: Delete"}})
	}
	return deletions
}

func isGone(ctx context.Context, c *cluster.Cluster, id manifest.ID) bool {
	live, err := c.Get(ctx, id)
	return err == nil && (live == nil || live.GetDeletionTimestamp() != nil)
}

// DeletesWhenScaled reports whether an object is a StatefulSet that deletes the claims of the pods that it removes. o may be nil.
func DeletesWhenScaled(o *unstructured.Unstructured) bool {
	return o != nil && manifest.IDOf(o).Is("apps", "StatefulSet") &&
		manifest.String(o, "spec", "persistentVolumeClaimRetentionPolicy", "whenScaled") == "Delete"
}

// claimsOfRemovedPods returns the claims that the controller deletes after an update. It follows the new retention policy.
func claimsOfRemovedPods(update diff.Change) (claims []manifest.ID) {
	if update.Action != diff.Update || !DeletesWhenScaled(update.After) {
		return nil
	}
	before, knownBefore := ordinalsOf(update.Before)
	after, knownAfter := ordinalsOf(update.After)
	if !knownBefore || !knownAfter {
		return nil
	}
	templates, _ := manifest.ValueAt(update.Before.Object, "/spec/volumeClaimTemplates").([]any)
	for i := range templates {
		template, _ := manifest.ValueAt(update.Before.Object, fmt.Sprintf("/spec/volumeClaimTemplates/%d/metadata/name", i)).(string)
		for pod := before.first; pod < before.end; pod++ {
			if pod < after.first || pod >= after.end {
				claims = append(claims, claimID(update.Namespace, fmt.Sprintf("%s-%s-%d", template, update.Name, pod)))
			}
		}
	}
	return claims
}

// ordinals are the numbers of a StatefulSet's pods, from first up to and without end.
type ordinals struct{ first, end int64 }

// ordinalsOf returns the ordinals of a StatefulSet. They are unknown while a plan has a placeholder for one of the numbers.
func ordinalsOf(statefulSet *unstructured.Unstructured) (_ ordinals, known bool) {
	first, knownFirst := integerAt(statefulSet, "/spec/ordinals/start", 0)
	count, knownCount := integerAt(statefulSet, "/spec/replicas", 1)
	return ordinals{first, first + count}, knownFirst && knownCount
}

func integerAt(o *unstructured.Unstructured, pointer string, fallback int64) (_ int64, known bool) {
	switch value := manifest.ValueAt(o.Object, pointer).(type) {
	case nil:
		return fallback, true
	case int64:
		return value, true
	case float64:
		return int64(value), true
	}
	return 0, false
}
