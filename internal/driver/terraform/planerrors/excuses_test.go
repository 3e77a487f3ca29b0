package planerrors

import "testing"

// A plan that repeats with last values shows the old keys of an output that is unknown. Those prove nothing.
func TestKeysOfAnUnknownOutputAreNotKnown(t *testing.T) {
	t.Parallel()
	g := Gaps{unknown: []string{"/subnets", "/zones/a"}}
	for path, want := range map[string]bool{"": true, ".zones": true, ".subnets_v6": true, ".zones.a": false, ".subnets": false, ".subnets.north": false} {
		if got := g.knowsKeys("│ data.terraform_remote_state.net.outputs" + path + " is object with 2 attributes"); got != want {
			t.Errorf("outputs%s: want %t, got %t", path, want, got)
		}
	}
}
