package chart

import (
	"context"
	"path/filepath"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// CheckArchives returns an error if a Unit's deployment would bring a Contradiction into its chart at source.path. It returns warnings
// instead for one that is deployed already, and in a first deployment or a rollback, because those change nothing about it.
func CheckArchives(ctx context.Context, u driver.Unit) (warnings []string, _ error) {
	present := contradictionsOf(u)
	if len(present) == 0 {
		return nil, nil
	}
	tolerated := present
	if !u.Mode.RolledBack {
		// If there is no deployed version, or it is unavailable, all are tolerated.
		_ = u.History.WithDeployed(ctx, func(deployed driver.Unit) error {
			tolerated = contradictionsOf(deployed)
			return nil
		})
	}
	for _, c := range present {
		if !slices.ContainsFunc(tolerated, func(other Contradiction) bool { return other.identity == c.identity }) {
			return nil, &driver.Error{Op: "load the chart " + c.Dir, Detail: c.String(), Fix: c.Remedy}
		}
		warnings = append(warnings, c.Warning())
	}
	return warnings, nil
}

// Warning describes a Contradiction that does not stop a deployment.
func (c Contradiction) Warning() string { return c.String() + "; " + c.Remedy }

func contradictionsOf(u driver.Unit) []Contradiction {
	if u.Checkout.Dir == "" {
		return nil
	}
	root, err := filepath.EvalSymlinks(u.Checkout.Dir)
	if err != nil {
		return nil
	}
	r := Request{Root: root}
	if r.Dir, err = r.resolve(root, u.Spec.Path("source", "path").Str()); err != nil {
		return nil // loading the chart reports it
	}
	return r.Contradictions()
}
