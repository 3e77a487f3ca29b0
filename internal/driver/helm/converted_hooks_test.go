package helm

import "testing"

func TestObjectBecomesAHook(t *testing.T) {
	hook := func(phases, policy string) string {
		return aOne + hookOf("ConfigMap", "b", phases, policy) + "data: {x: two}\n"
	}
	ordinary, converted := deployed(aOne+bOne, ""), hook("pre-upgrade", "")
	stays := []string{"live: b map[x:two]", "!destroy", "!forget", "stays as a hook"}
	secret := deployed(aOne+manifestOf("Secret", "name: key", ""), "")
	runScenarios(t, deploying, map[string]scenario{
		"a pre hook":                  {given: given(ordinary), chart: converted, want: stays},
		"that nothing deletes first":  {given: given(ordinary), chart: hook("pre-upgrade", "hook-failed"), want: stays},
		"after a failed upgrade":      {given: given(ordinary, attempted(converted)), chart: converted, want: stays},
		"after a failed installation": {given: given(attempted(aOne + bOne)), chart: hook("pre-install", ""), want: stays},
		"a missing object":            {given: given(ordinary, removed("ConfigMap shop/b")), chart: converted, want: []string{"live: b map[x:two]"}},
		"its policy deletes it": {given: given(ordinary), chart: hook("pre-upgrade", "hook-succeeded"),
			want: []string{"!live: b", "b: destroy (after the hook has run, because of its policy hook-succeeded)"}},
		"a hook of another step": {given: given(ordinary), chart: hook("pre-install", ""), want: []string{"!live: b", "b: destroy"}},
		"a post hook":            {given: given(ordinary), chart: hook("post-upgrade", ""), want: []string{"live: b map[x:two]", "b: destroy"}},
		"its data is replaced": {given: given(secret), chart: aOne + hookOf("Secret", "key", "pre-upgrade", ""),
			want: []string{"review: replace Secret shop/key", "loses: Secret shop/key", "!destroy"}},
		"its data is deleted": {given: given(secret), chart: aOne + hookOf("Secret", "key", "pre-upgrade", "hook-succeeded"),
			want: []string{"review: destroy Secret shop/key", "loses: Secret shop/key", "!resource-policy"}},

		"a revert":   {given: given(ordinary, deployed(converted, "")), chart: aOne + bOne, unit: with(reviewingAdoption), want: []string{"live: b map[x:one]", "!adoption:"}},
		"a rollback": {given: given(ordinary, deployed(converted, "")), chart: aOne + bOne, unit: with(rolledBack), want: []string{"live: b map[x:one]"}},
		"another tool has created it since": {given: given(ordinary, deployed(hook("pre-upgrade", "hook-succeeded"), ""), applied("kubectl", bTwo)),
			chart: aOne + bOne, want: []string{"error:", "does not belong"}},
	})
}

func TestRollbackKeepsAnObjectThatWasAHook(t *testing.T) {
	const deleted = "wrote: delete ServiceAccount shop/web"
	ordinary := aTwo + manifestOf("ServiceAccount", "name: web", "")
	rollsBack := func(phases, policy string, release func(*world), want ...string) scenario {
		good := aOne + hookOf("ServiceAccount", "web", phases, policy)
		return scenario{given: given(deployed(good, ""), release), chart: good, unit: with(rolledBack), want: append(want, "live: a map[x:one]")}
	}
	stays := []string{"!" + deleted, "web: move (it stays, since the restored chart has it as a hook)"}
	runScenarios(t, deploying, map[string]scenario{
		"an upgrade hook":           rollsBack("pre-install,pre-upgrade", "", deployed(ordinary, ""), stays...),
		"an install hook":           rollsBack("post-install", "", deployed(ordinary, ""), stays...),
		"after a failed release":    rollsBack("pre-install,pre-upgrade", "", attempted(ordinary), stays...),
		"a hook that does not last": rollsBack("pre-install,pre-upgrade", "hook-succeeded", deployed(ordinary, ""), deleted),
		"a delete hook":             rollsBack("pre-delete", "", deployed(ordinary, ""), deleted),
	})
}
