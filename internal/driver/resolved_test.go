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

func TestRaisedPin(t *testing.T) {
	t.Parallel()
	precedes := func(a, b records.ModuleVersion) bool { return a.Version < b.Version }
	for _, tt := range []struct{ name, ownCall, pin, own, newest, want string }{
		{"an older pin", "server", "1", "2", "3", "2"},
		{"a newer pin", "server", "2", "1", "3", "2"},
		{"the same module", "server", "2", "2", "3", "2"},
		{"another call", "other", "1", "2", "3", "1"},
		{"a source that has gone back to the pin", "server", "1", "2", "1", "1"},
		{"a Receipt", "", "1", "2", "3", "2"},
		{"a Receipt with the newest", "", "1", "2", "2", "2"},
		{"a Receipt beyond the range of the call", "", "1", "3", "2", "1"},
	} {
		pins := Pins{Floor: map[string]records.ModuleVersion{"a": {Call: tt.ownCall, Version: tt.own}}}
		got, raised := pins.Raised("a", records.ModuleVersion{Version: tt.pin}, records.ModuleVersion{Call: "server", Version: tt.newest}, precedes)
		if got.Version != tt.want || raised != (tt.want != tt.pin) {
			t.Errorf("%s: want %s, got %s and %t", tt.name, tt.want, got.Version, raised)
		}
	}
}
