package environment_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

func TestCandidateNeedsABranchOfItsOwn(t *testing.T) {
	t.Parallel()
	project, err := resource.DecodeProject("gitopsctr.yaml", []byte("{apiVersion: gitopsctr.io/v1, kind: Project, metadata: {name: shop}, "+
		"spec: {effectLease: {store: {branch: {ref: leases}}}}}"))
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ name, ref, want string }{
		{"the desired ref", "state", `the candidate ref of prod is "state", which is the desired ref`},
		{"the observed ref", "receipts", "which is the observed ref"},
		{"the lease ref", "leases", "which is the lease ref"},
		{"a reserved ref", "upstream", "which is the source's desired ref"},
		{"another branch", "review", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			scope := environment.Scope{
				Target:        environment.Target{Environment: "prod", CandidateRef: tt.ref},
				Project:       environment.Project{Project: project},
				Configuration: &resource.Environment{Name: "prod"},
				Refs:          resource.Refs{Desired: "state", Observed: "receipts"},
				Reserved:      []resource.RefRole{{Role: "source's desired", Ref: "upstream"}},
			}
			ref, err := scope.ProposalRef("promotion", "0123456789ab")
			if tt.want == "" && (err != nil || ref != tt.ref) {
				t.Fatalf("want %s, got %q, %v", tt.ref, ref, err)
			}
			if !strings.Contains(fmt.Sprint(err), tt.want) {
				t.Errorf("want %q, got %v", tt.want, err)
			}
		})
	}
}
