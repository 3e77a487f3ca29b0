package validation

import (
	"errors"
	"maps"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// analyze runs the driver's static analysis, which compares a Unit's document with the declarations in its source. It skips a Unit
// with a pinned revision, whose source is not in this tree.
func (v *validation) analyze(u *resource.AuthoredUnit) error {
	if !u.Spec.Path("source", "revision").IsNull() {
		return nil
	}
	v.analyzed = v.analyzed || v.drivers.Capabilities(u.Kind).Claims
	analysis := v.drivers.Analyze(u.Kind, driver.Subject{Run: v.onlyEnvironment(), Spec: u.Spec, Tree: v.modules})
	warnings := analysis.Warnings
	if analysis.Broken != nil {
		warnings = append(warnings, analysis.Broken)
	}
	for _, w := range warnings {
		line, column := u.Spec.Locate(w.Pointer)
		v.problems.warn(&document.Error{File: u.File, Line: line, Column: column, Pointer: u.At + "/spec" + w.Pointer,
			Message: w.Detail, Fix: w.Fix})
	}
	return ownership.ErrorsAt(u, analysis)
}

// onlyEnvironment returns the validated environment, or "" if there are several.
func (v *validation) onlyEnvironment() string {
	if len(v.request.Environments) == 1 {
		return v.request.Environments[0]
	}
	return ""
}

// checkClaims returns an error for Units that manage the same thing, such as one Terraform state. It compares all environments, but reports
// only conflicts that involve a selected document.
func (v *validation) checkClaims() error {
	if !v.analyzed {
		return nil
	}
	names, err := environment.Names(v.tree, v.project)
	if err != nil {
		return err
	}
	var errs []error
	first := map[string]*ownership.Claimant{}
	for _, c := range v.claimants(names) {
		other := first[c.Claim.Key]
		switch {
		case other == nil:
			first[c.Claim.Key] = c
		case v.isSelected(c):
			errs = append(errs, ownership.ConflictError(c, other))
		case v.isSelected(other):
			errs = append(errs, ownership.ConflictError(other, c))
		}
	}
	return errors.Join(errs...)
}

// claimants returns the claims of the direct Units of the named environments.
func (v *validation) claimants(names []string) []*ownership.Claimant {
	var all []*ownership.Claimant
	for _, environment := range names {
		units := v.units[environment]
		if units == nil {
			units = v.authoredUnits(environment)
		}
		for _, name := range slices.Sorted(maps.Keys(units)) {
			u := units[name]
			if !u.Spec.Path("source", "revision").IsNull() {
				continue
			}
			if c := v.drivers.Analyze(u.Kind, driver.Subject{Environment: environment, Run: v.onlyEnvironment(), Spec: u.Spec,
				Tree: v.modules}).Claim; c != nil {
				all = append(all, &ownership.Claimant{Environment: environment, Unit: name, Kind: u.Kind,
					Where: u.File, Claim: *c, Authored: u})
			}
		}
	}
	return all
}

// isSelected reports whether a Unit's document was selected.
func (v *validation) isSelected(c *ownership.Claimant) bool {
	return v.valid[path.Clean(c.Where)] || v.units[c.Environment] != nil
}
