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

// analyze compares a Unit's document with the declarations in its source.
func (v *validation) analyze(u *resource.AuthoredUnit) error {
	if !u.Spec.Path("source", "revision").IsNull() {
		return nil
	}
	v.analyzed = v.analyzed || v.drivers.Capabilities(u.Kind).Claims
	analysis := v.drivers.Analyze(u.Kind, driver.Subject{Run: v.run(), Spec: u.Spec, Tree: v.modules})
	warnings := analysis.Warnings
	if analysis.Broken != nil {
		warnings = append(warnings, analysis.Broken)
	}
	for _, w := range warnings {
		line, column := u.Spec.Locate(w.Pointer)
		v.warn(&document.Error{File: u.File, Line: line, Column: column, Pointer: u.At + "/spec" + w.Pointer,
			Message: w.Detail, Fix: w.Fix})
	}
	return ownership.ErrorsAt(u, analysis)
}

// run returns the validated environment, or "" if there are several.
func (v *validation) run() string {
	if len(v.request.Environments) == 1 {
		return v.request.Environments[0]
	}
	return ""
}

// claims refuses Units that share state. It compares all environments, but reports only the selected documents.
func (v *validation) claims() error {
	if !v.analyzed {
		return nil
	}
	names, err := environment.Names(v.tree, v.project)
	if err != nil {
		return err
	}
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
			if c := v.drivers.Analyze(u.Kind, driver.Subject{Environment: environment, Run: v.run(), Spec: u.Spec,
				Tree: v.modules}).Claim; c != nil {
				all = append(all, &ownership.Claimant{Environment: environment, Unit: name, Kind: u.Kind,
					Where: u.File, Claim: *c, Authored: u})
			}
		}
	}
	var errs []error
	first := map[string]*ownership.Claimant{}
	for _, c := range all {
		other := first[c.Claim.Key]
		if other == nil {
			first[c.Claim.Key] = c
			continue
		}
		if !v.asked(c) {
			c, other = other, c
		}
		if v.asked(c) {
			errs = append(errs, ownership.ConflictError(c, other))
		}
	}
	return errors.Join(errs...)
}

// asked reports whether a Unit's document was selected.
func (v *validation) asked(c *ownership.Claimant) bool {
	return v.valid[path.Clean(c.Where)] || v.units[c.Environment] != nil
}
