package app

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/install"
	"github.com/gitopsctr/gitopsctr/internal/cmd/cli"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A light build refuses only the kinds that it has a stand-in for, so a new kind needs one.
func TestEveryKindHasADriverOrAStandIn(t *testing.T) {
	t.Parallel()
	s, masker := &cli.IO{}, driver.NewMasker()
	applications, _, err := applicationDrivers(s, cli.Settings{}, t.TempDir(), "", masker)
	if err != nil {
		t.Fatal(err)
	}
	all := driver.NewRegistry(append(coreDrivers(s, cli.Settings{}, t.TempDir(), masker, &install.Installer{}), applications...)...)
	if diff := cmp.Diff(resource.UnitKinds(), slices.Sorted(maps.Keys(all))); diff != "" {
		t.Errorf("kinds (-want +got):\n%s", diff)
	}
	if want := edition == cli.Complete; all.Complete() != want {
		t.Errorf("the %s build has all drivers: want %t, got %t", edition, want, all.Complete())
	}
}
