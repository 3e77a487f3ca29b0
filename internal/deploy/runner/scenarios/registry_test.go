package scenarios

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/enginetest"
)

// A moduleRegistry gives every Terraform Unit the module server and the provider aws, in their pinned versions or else in the newest. The Unit
// gets the resources module and provider, which have those versions. The file "call" of its source stands for the call's constraint.
type moduleRegistry struct {
	driver.Driver
	module, provider string
	// gone are the versions of either that can no longer be installed.
	gone []string
}

// offer is the step "offer MODULE PROVIDER [GONE...]", which sets the newest versions for the following commands.
func offer(w *enginetest.World, arguments string) {
	words := strings.Fields(arguments)
	w.Configure = func(c *engine.Config) {
		c.Drivers["Terraform"] = moduleRegistry{Driver: c.Drivers["Terraform"], module: words[0], provider: words[1], gone: words[2:]}
	}
}

// isOlder compares two versions of the module, such as m9 and m10.
func isOlder(a, b string) bool { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) < 0 }

// install returns the Unit with the versions that it gets as variables.
func (r moduleRegistry) install(u driver.Unit) (driver.Unit, error) {
	pins, err := u.Versions.Pins()
	if err != nil {
		return u, err
	}
	provider := cmp.Or(pins.Providers["aws"], r.provider)
	if slices.Contains(r.gone, provider) {
		return u, driver.ErrProvidersRejected
	}
	call, _ := os.ReadFile(filepath.Join(u.Checkout.Dir, u.Spec.Path("source", "path").Str(), "call"))
	module := records.ModuleVersion{Call: cmp.Or(string(call), "any"), Version: r.module}
	var resolved driver.Resolved
	if pin, isPinned := pins.Module("server", module.Call); isPinned && pin.Version != module.Version {
		pin, raised := pins.Raised("server", pin, module, func(a, b records.ModuleVersion) bool { return isOlder(a.Version, b.Version) })
		difference := []driver.ModuleDifference{{Path: "server", Pinned: pin, Newest: module, Raised: raised, Cause: "it is gone"}}
		if slices.Contains(r.gone, pin.Version) {
			resolved.Missed = difference
		} else {
			resolved.Older, module.Version = difference, pin.Version
		}
	}
	resolved.Modules = map[string]records.ModuleVersion{"server": module}
	resolved.Providers = map[string]string{"aws": provider}
	settings := u.Spec.Get("terraform")
	variables := document.NewMap(settings.Get("variables").Fields()...).
		With("module", document.NewString(module.Version)).With("provider", document.NewString(provider))
	u.Spec = u.Spec.With("terraform", settings.With("variables", variables))
	return u, u.Versions.Accept(resolved)
}

func (r moduleRegistry) Plan(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	u, err := r.install(u)
	if err != nil {
		return driver.Plan{}, err
	}
	return r.Driver.Plan(ctx, u)
}

func (r moduleRegistry) Reconcile(ctx context.Context, u driver.Unit) (driver.Result, error) {
	u, err := r.install(u)
	if err != nil {
		return driver.Result{}, err
	}
	return r.Driver.Reconcile(ctx, u)
}

func (r moduleRegistry) Verify(ctx context.Context, u driver.Unit) (driver.Drift, error) {
	u, err := r.install(u)
	verifier, verifies := r.Driver.(driver.Verifier)
	if err != nil || !verifies {
		return driver.Drift{}, cmp.Or(err, driver.ErrUnsupported)
	}
	return verifier.Verify(ctx, u)
}

// liveResources returns the resources of a Unit by address.
func liveResources(w *enginetest.World, unit string) map[string]string {
	words := strings.Fields(w.Live(unit))
	resources := map[string]string{"release": words[0]}
	for _, word := range words[1:] {
		address, value, _ := strings.Cut(word, "=")
		resources[address] = value
	}
	return resources
}

// has is the step "has ENV/UNIT RELEASE MODULE [PROVIDER]", which asserts those resources only.
func has(w *enginetest.World, arguments string) {
	w.T.Helper()
	words := strings.Fields(arguments)
	live := liveResources(w, words[0])
	want := words[1:]
	if got := []string{live["release"], live["module"], live["provider"]}[:len(want)]; !slices.Equal(want, got) {
		w.T.Fatalf("%s: want %v, got %v\n%s", words[0], want, got, w.Output())
	}
}
