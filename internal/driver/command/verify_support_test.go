package command

import (
	"errors"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Without the command, a Unit must count as unchecked and not as free of drift.
func TestVerifyNeedsAVerifyCommand(t *testing.T) {
	t.Parallel()
	for command, want := range map[string]error{"verify": nil, "apply": driver.ErrUnsupported} {
		d, u := fixture(t, "inputs: {}", command, "true")
		if drift, err := d.Verify(t.Context(), u); !errors.Is(err, want) || drift.Drifted {
			t.Errorf("only %s: want %v and no drift, got %+v and %v", command, want, drift, err)
		}
	}
}
