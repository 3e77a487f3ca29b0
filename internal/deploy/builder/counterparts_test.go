package builder

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestUnrelatedTerragruntUnits(t *testing.T) {
	t.Parallel()
	code := func(name, modules, configuration string) driver.Code {
		return driver.Code{Name: name, Modules: strings.Fields(modules), Configuration: strings.Fields(configuration)}
	}
	const roots = "root.hcl live/root.hcl "
	for _, tt := range []struct {
		name      string
		prod, dev driver.Code
		want      bool
	}{
		{"other modules", code("a", "m/a", roots), code("b", "m/b", roots), true},
		{"they also include different files", code("a", "m/a", "common/a.hcl"), code("b", "m/b", "common/b.hcl"), true},
		{"one module is unknown", code("", "", roots), code("b", "m/b", roots), false},
		{"a pinned module has the same name", code("a", "", roots), code("a", "m/a", roots), false},
		{"both call a local module", code("a", "m/a m/c", roots), code("b", "m/b m/c", roots), false},
		{"both include a file beside them", code("a", "m/a", roots+"common/db.hcl"), code("b", "m/b", roots+"common/db.hcl"), false},
		{"that file is above only one", code("a", "m/a", "live/dev/db.hcl"), code("b", "m/b", "live/dev/db.hcl"), false},
	} {
		prod, dev := unitCode{tt.prod, "live/prod/db"}, unitCode{tt.dev, "live/dev/db"}
		if got, reversed := unrelated(prod, dev), unrelated(dev, prod); got != tt.want || reversed != tt.want {
			t.Errorf("%s: want %t in both directions, got %t and %t", tt.name, tt.want, got, reversed)
		}
	}
}
