package apply

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

func TestArtifactWarnings(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name     string
		producer desired.Decision
		want     int
	}{
		{name: "the producer keeps the bad build", producer: desired.Decision{Unit: "image"}, want: 1},
		{name: "the candidate changes the producer", producer: desired.Decision{Unit: "image", Changed: true}},
		{name: "the producer waits for its change", producer: desired.Decision{Unit: "image", Waits: []*expression.Unavailable{{}}}},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			c := &desired.Candidate{Decisions: []desired.Decision{test.producer}}
			if got := artifactWarnings([]ReturningArtifact{{Unit: "chart", Producer: "image"}}, c); len(got) != test.want {
				t.Errorf("want %d warnings, got %v", test.want, got)
			}
		})
	}
}
