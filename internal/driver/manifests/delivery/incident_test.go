package delivery_test

import "testing"

func TestEditsByHandAreNamed(t *testing.T) {
	const warning = "ConfigMap a has fields that were set with kubectl and are not in its manifest: .data.debug"
	withKey := object("v1", "ConfigMap", "a", "data: {x: one, debug: canary}")
	added := func(f *fixture) { f.Edit("kubectl-edit", withKey) }
	runRows(t, map[string]row{
		"a plan":               {deployed: a, given: added, next: a, run: plan, says: warning, omits: "canary"},
		"a deployment":         {deployed: a, given: added, next: a, says: warning, omits: "canary"},
		"a drift check":        {deployed: a, given: added, next: a, run: verify, says: warning, omits: "drifted: true"},
		"once it is committed": {deployed: a, given: added, next: withKey, run: plan, omits: "with kubectl"},
	})
}
