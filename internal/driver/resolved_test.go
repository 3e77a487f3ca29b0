package driver

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
)

func TestPinOfACall(t *testing.T) {
	t.Parallel()
	pins := Pins{
		Versions: records.Versions{Modules: map[string]records.ModuleVersion{"a": {Call: "server", Version: "1"}, "b": {Call: "server", Version: "2"}}},
		Fallback: map[string]records.ModuleVersion{"own": {Call: "queue", Version: "3"}},
	}
	for _, tt := range []struct{ name, path, call, want string }{
		{"the same call", "b", "server", "2"},
		{"another constraint", "b", "newer", ""},
		{"another label", "replica", "server", "1"},
		{"a fallback", "own", "queue", "3"},
	} {
		if pin, found := pins.Module(tt.path, tt.call); pin.Version != tt.want || found != (tt.want != "") {
			t.Errorf("%s: want %q, got %q", tt.name, tt.want, pin.Version)
		}
	}
}
