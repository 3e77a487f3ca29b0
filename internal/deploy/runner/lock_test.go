package runner

import (
	"errors"
	"fmt"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestEffectUnknown(t *testing.T) {
	t.Parallel()
	killed := &driver.Error{Op: "terraform apply", EffectUnknown: true}
	for name, c := range map[string]struct {
		err  error
		want bool
	}{
		"none":                {nil, false},
		"an ordinary failure": {&driver.Error{Op: "terraform apply"}, false},
		"killed":              {killed, true},
		"killed, wrapped":     {fmt.Errorf("Unit app: %w", killed), true},
		"killed, beside another failure of a driver": {errors.Join(&driver.Error{Op: "terraform output"}, killed), true},
		"killed, behind one":                         {&driver.Error{Op: "converge", Err: killed}, true},
		"unsupported":                                {driver.ErrUnsupported, false},
	} {
		if got := effectUnknown(c.err); got != c.want {
			t.Errorf("%s: want %v, got %v", name, c.want, got)
		}
	}
}
