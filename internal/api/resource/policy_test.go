package resource

import (
	"reflect"
	"strings"
	"testing"
)

func TestPolicyOnlyTightens(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ policy, other, byDocument, byOption string }{
		{"", "carry", "", "carry"},
		{"carry", "", "carry", "carry"},
		{"carry", "plan", "plan", "plan"},
		{"plan", "carry", "plan", "plan"},
		{"", "run", "run", "run"},
	} {
		p, other := Policy{EqualInputs: tt.policy}, Policy{EqualInputs: tt.other}
		if a, b := p.Tighten(other).EqualInputs, p.WithOptions(other).EqualInputs; a != tt.byDocument || b != tt.byOption {
			t.Errorf("want %+v, got %q and %q", tt, a, b)
		}
	}
}

func TestInvalidPolicy(t *testing.T) {
	t.Parallel()
	for policy, want := range map[string]string{
		"{reviewedPlan: on}":                   "/spec/policy/reviewedPlan",
		"{reviewedPlan: true}":                 "not true; write require to block",
		"{reviewPlan: require}":                "reviewedPlan",
		"{changesBy: promotion}":               "allowedSources",
		"{promote: proven}":                    "/spec/policy/promote",
		"{promote: proven, changesBy: commit}": "promote: proven deploys only promotions",
		"{services: apart}":                    "/spec/policy/services",
		"{serviceUnits: {a: [db], b: [db]}}":   "environment.yaml:1:117: /spec/policy/serviceUnits/b/0: db is already in the service a; list it once",
		"{serviceUnits: {a: [shop/db]}}":       "belongs to the Stack shop",
		"{serviceUnits: {a: []}}":              "/spec/policy/serviceUnits/a",
		"{serviceUnits: {a/b: [db]}}":          "/spec/policy/serviceUnits",
		"{serviceUnits: [db]}":                 "/spec/policy/serviceUnits",
		"{destroy: stateful}":                  "/spec/policy/destroy",
		"{disposable: Job}":                    "/spec/policy/disposable",
		"{disposable: [batch/Job]}":            "a Kubernetes kind such as Job",
		"{maxRunning: 0}":                      "/spec/policy/maxRunning",
		"{rollout: {restarts: -1}}":            "/spec/policy/rollout/restarts",
		"{rollout: {stableSecond: 1}}":         "stableSeconds",
		"strict":                               "/spec/policy",
	} {
		_, err := DecodeEnvironment("environment.yaml",
			[]byte("{apiVersion: gitopsctr.io/v1, kind: Environment, metadata: {name: dev}, spec: {policy: "+policy+"}}"), "dev")
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: want an error with %q, got %v", policy, want, err)
		}
	}
}

func TestProvenPromotionsImplyChangesByPromotion(t *testing.T) {
	t.Parallel()
	for _, policy := range []string{"{promote: proven}", "{promote: proven, changesBy: promotion}"} {
		env, err := DecodeEnvironment("environment.yaml", []byte("{apiVersion: gitopsctr.io/v1, kind: Environment, metadata: {name: prod}, "+
			"spec: {promotion: {allowedSources: [dev]}, policy: "+policy+"}}"), "prod")
		if err != nil {
			t.Fatal(err)
		}
		want := DefaultPolicy()
		want.Promote, want.ChangesBy = PromoteProven, ChangesByPromotion
		if !reflect.DeepEqual(want, env.Policy) {
			t.Errorf("%s: want %+v, got %+v", policy, want, env.Policy)
		}
	}
}

func decodePolicy(t *testing.T, policy string) Policy {
	t.Helper()
	env, err := DecodeEnvironment("environment.yaml", []byte("{apiVersion: gitopsctr.io/v1, kind: Environment, metadata: {name: prod}, "+
		"spec: {promotion: {allowedSources: [dev]}, policy: {"+policy+"}}}"), "prod")
	if err != nil {
		t.Fatal(err)
	}
	return env.Policy
}

func TestDefaultsOfAPolicy(t *testing.T) {
	t.Parallel()
	p := DefaultPolicy()
	if p.Destroy != DestroyData || !p.ReviewsAdoption() || !p.RefusesUntested() {
		t.Errorf("want the safe values, got %+v", p)
	}
	for policy, want := range map[string]Execution{
		"":                                   {10, Rollout{10, 4, 0}, AfterFailureWait},
		"rollout: {logLines: 20}":            {10, Rollout{10, 4, 20}, AfterFailureWait},
		"rollout: {stableSeconds: 0}":        {10, Rollout{0, 4, 0}, AfterFailureWait},
		"rollout: {restarts: 0}":             {10, Rollout{10, 0, 0}, AfterFailureWait},
		"maxRunning: 1, afterFailure: retry": {1, Rollout{10, 4, 0}, AfterFailureRetry},
	} {
		if got := decodePolicy(t, policy).Execution; want != got {
			t.Errorf("%q: want %+v, got %+v", policy, want, got)
		}
	}
}

// A document that omits a field has its default, so it tightens a looser value like any other.
func TestStricterOfTwoPolicies(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ stricter, looser, loosened string }{
		{"", "destroy: allow", "destroy changes from data to allow"},
		{"destroy: data", "", ""},
		{"destroy: approve", "", "destroy changes from approve to data"},
		{"", "adoption: allow", "adoption changes from review to allow"},
		{"", "reviewedPlan: off", "reviewedPlan changes from the default to off"},
		{"", "reviewedPlan: warn", "reviewedPlan changes from the default to warn"},
		{"reviewedPlan: deletions", "", "reviewedPlan changes from deletions to the default"},
		{"", "promote: head", "promote changes from the default to head"},
		{"promote: proven", "changesBy: promotion", "promote changes from proven to the default"},
		{"disposable: [Job]", "disposable: [ConfigMap, Job]", "disposable gains ConfigMap"},
		{"", "disposable: [Job]", "disposable gains Job"},
	} {
		stricter, looser := decodePolicy(t, tt.stricter), decodePolicy(t, tt.looser)
		for _, got := range []Policy{stricter.Tighten(looser), looser.Tighten(stricter), stricter.WithOptions(Policy{})} {
			if !reflect.DeepEqual(stricter, got) {
				t.Errorf("%+v: want %+v, got %+v", tt, stricter, got)
			}
		}
		if got := strings.Join(stricter.LoosenedBy(looser), "; "); got != tt.loosened || looser.LoosenedBy(stricter) != nil {
			t.Errorf("%+v: got %q, and %q in reverse", tt, got, looser.LoosenedBy(stricter))
		}
	}
}
