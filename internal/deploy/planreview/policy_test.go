package planreview

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

func TestOptionOnlyTightensTheReview(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		document, option string
		want             Mode
		quiet            bool
	}{
		{"", "", Posted, true},
		{"", "off", Posted, true},
		{"", "warn", Posted, false},
		{"", "deletions", Deletions, false},
		{"off", "", Off, false},
		{"off", "warn", Warn, false},
		{"require", "warn", Require, false},
	} {
		got := Policy{Mode: ModeOf(tt.option)}.Under(&environment.Policy{Policy: resource.Policy{ReviewedPlan: tt.document}})
		if got.Mode != tt.want || got.Quiet != tt.quiet {
			t.Errorf("want %+v, got mode %d and quiet %t", tt, got.Mode, got.Quiet)
		}
	}
}
