package schemacache

import (
	"errors"
	"strings"
	"testing"
)

// Init may have had another CLI configuration, so that only the plan prints the warning.
func TestPlanThatAnnouncesDevOverridesIsRepeated(t *testing.T) {
	t.Parallel()
	for warning, repeated := range map[string]bool{overridesWarning: true, "Argument is deprecated": false} {
		m := diskModule(t, untested)
		native, err := release{steps: []string{"say Warning: " + warning}}.plan(t, newCache(t).Open(t.Context(), m), m)
		if repeated && (!errors.Is(err, ErrRepeat) || !strings.Contains(err.Error(), hasOverrides)) {
			t.Errorf("%s: want ErrRepeat with %q, got %v", warning, hasOverrides, err)
		}
		if !repeated && (native || err != nil) {
			t.Errorf("%s: want a cached plan, got native = %t and %v", warning, native, err)
		}
	}
}
