package ociimages

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/dockerfile"
)

// The input hash and Docker read sets differently.
func TestInputsAreMatchedAsForTheInputHash(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		pattern, name string
		want          bool
	}{
		{"[!a]*", "b.go", true},
		{"[!a]*", "a.go", false},
		{"[^a]*", "b.go", false},
		{"[[]id[]].tsx", "[id].tsx", true},
	} {
		unit := untaggedInputs{source: resource.Source{Path: ".", Inputs: []string{tt.pattern}}}
		if got := unit.isOwn(dockerfile.Inputs{}, tt.name, true); got != tt.want {
			t.Errorf("%s selects %s: want %t, got %t", tt.pattern, tt.name, tt.want, got)
		}
	}
}
