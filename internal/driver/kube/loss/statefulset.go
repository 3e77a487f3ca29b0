package loss

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// deletesClaims reports whether a change deletes a StatefulSet together with its claims.
func deletesClaims(change diff.Change) bool {
	deletesSet := change.Is("apps", "StatefulSet") && change.Action == diff.Destroy
	return deletesSet && change.Before != nil && manifest.HoldsData(change.Before)
}

// claimsOfStatefulSet returns the addresses of the claims that such a change deletes. Those of pods that were removed earlier go too,
// so it lists them if it can, and otherwise takes those of the present pods.
func claimsOfStatefulSet(ctx context.Context, c *cluster.Cluster, deletion diff.Change) (addresses []string) {
	existing, listed := claimsIn(ctx, c, deletion.Namespace)
	pods, _ := ordinalsOf(deletion.Before) // a deployed StatefulSet has no placeholders
	templates, _ := manifest.ValueAt(deletion.Before.Object, "/spec/volumeClaimTemplates").([]any)
	for i := range templates {
		template := manifest.ValueAt(deletion.Before.Object, fmt.Sprintf("/spec/volumeClaimTemplates/%d/metadata/name", i))
		prefix := claimID(deletion.Namespace, fmt.Sprintf("%s-%s-", template, deletion.Name)).String()
		for _, address := range existing {
			if ordinal, found := strings.CutPrefix(address, prefix); found && strings.Trim(ordinal, "0123456789") == "" {
				addresses = append(addresses, address)
			}
		}
		for pod := pods.first; pod < pods.end && !listed; pod++ {
			addresses = append(addresses, fmt.Sprint(prefix, pod))
		}
	}
	slices.Sort(addresses)
	return addresses
}
