package planreview

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestOnlyARoutineReplacementIsNoDeletion(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		lost   changeset.Resource
		exempt bool
	}{
		{changeset.Resource{Type: "null_resource", Action: changeset.Replace}, true},
		{changeset.Resource{Type: "Job", Action: changeset.Replace}, true},
		{changeset.Resource{Type: "Job", Action: changeset.Replace, HoldsData: true}, false},
		{changeset.Resource{Type: "null_resource", Action: changeset.Destroy}, false},
		{changeset.Resource{Type: "null_resource", Action: changeset.Replace, OtherVersion: "Version 1.2.3 wrote the state."}, false},
		{changeset.Resource{Type: "aws_instance", Action: changeset.Replace}, false},
	} {
		if got := new(Reviewer).deletionsOf(driver.Proposal{Resources: []changeset.Resource{tt.lost}}).isEmpty(); got != tt.exempt {
			t.Errorf("%+v: want exempt to be %t", tt.lost, tt.exempt)
		}
	}
}
