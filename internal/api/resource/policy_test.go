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
		if want := (Policy{Promote: PromoteProven, ChangesBy: ChangesByPromotion}); !reflect.DeepEqual(want, env.Policy) {
			t.Errorf("%s: want %+v, got %+v", policy, want, env.Policy)
		}
	}
}

func TestAdoptionPolicyOnlyTightens(t *testing.T) {
	review, allow := Policy{Adoption: AdoptionReview}, Policy{Adoption: "allow"}
	if !review.Tighten(allow).ReviewsAdoption() || !allow.Tighten(review).ReviewsAdoption() || (Policy{}).ReviewsAdoption() {
		t.Error("want review to be stricter than allow, which is the default")
	}
}

func TestStricterDestroyPolicy(t *testing.T) {
	t.Parallel()
	job, both := []string{"Job"}, []string{"ConfigMap", "Job"}
	for _, tt := range []struct {
		policy, other, want Policy
		loosened            string
	}{
		{Policy{Destroy: DestroyData}, Policy{}, Policy{Destroy: DestroyData}, "destroy changes from data to allow"},
		{Policy{Destroy: "allow"}, Policy{Destroy: DestroyData}, Policy{Destroy: DestroyData}, ""},
		{Policy{Destroy: DestroyApprove}, Policy{Destroy: DestroyData}, Policy{Destroy: DestroyApprove}, "destroy changes from approve to data"},
		{Policy{Disposable: job}, Policy{Disposable: both}, Policy{Disposable: job}, "disposable gains ConfigMap"},
		{Policy{Disposable: both}, Policy{Disposable: job}, Policy{Disposable: job}, ""},
		{Policy{Disposable: job}, Policy{}, Policy{}, ""},
		{Policy{}, Policy{Disposable: job}, Policy{}, "disposable gains Job"},
	} {
		got, loosened := tt.policy.Tighten(tt.other), strings.Join(tt.policy.LoosenedBy(tt.other), "; ")
		if !reflect.DeepEqual(tt.want, got) || loosened != tt.loosened {
			t.Errorf("want %+v, got %+v and %q", tt, got, loosened)
		}
	}
	if got := (Policy{Disposable: job}).WithOptions(Policy{GateCovers: "chain"}).Disposable; !reflect.DeepEqual(job, got) {
		t.Errorf("options have no list, so they must leave it alone: got %q", got)
	}
}
