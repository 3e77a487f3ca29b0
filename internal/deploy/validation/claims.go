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

// survey reads a Unit's source in the worktree: what its document says too much or lacks, and what it claims.
func (v *validation) survey(file string, u *resource.AuthoredUnit) error {
	if v.Drivers.Analyzer(u.Kind) == nil || !u.Spec.Path("source", "revision").IsNull() {
		return nil
	}
	v.surveyedUnits = true
	survey := v.Drivers.Survey(u.Kind, driver.Subject{Run: v.run(), Spec: u.Spec, Tree: v.tree()})
	warnings := survey.Warnings
	if survey.Broken != nil {
		warnings = append(warnings, survey.Broken)
	}
	for _, w := range warnings {
		line, column := u.Spec.Locate(w.Pointer)
		v.warn(&document.Error{File: u.File, Line: line, Column: column, Pointer: u.At + "/spec" + w.Pointer,
			Message: w.Detail, Fix: w.Fix})
	}
	return ownership.FaultsAt(u, survey)
}

func (v *validation) tree() ownership.Worktree {
	return ownership.Worktree{FS: v.Repository.Work, Dir: v.Root}
}

// run is the environment that the validation is about, "" when there are several.
func (v *validation) run() string {
	if len(v.request.Environments) == 1 {
		return v.request.Environments[0]
	}
	return ""
}

// claims refuses Units that claim the same, in all environments: also those that were not asked for count, but a fault is told
// only of what was.
func (v *validation) claims() error {
	if !v.surveyedUnits {
		return nil
	}
	names, err := environment.Names(v.Repository.Work, v.project)
	if err != nil {
		return v.fault(err)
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
			if c := v.Drivers.Survey(u.Kind, driver.Subject{Environment: environment, Run: v.run(), Spec: u.Spec,
				Tree: v.tree()}).Claim; c != nil {
				all = append(all, &ownership.Claimant{Environment: environment, Unit: name, Kind: u.Kind,
					Where: u.File, Claim: *c, Authored: u})
			}
		}
	}
	var faults []error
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
			faults = append(faults, ownership.Fault(c, other))
		}
	}
	return v.fault(errors.Join(faults...))
}

// asked tells whether a Unit's document is among those that were to be validated.
func (v *validation) asked(c *ownership.Claimant) bool {
	return v.valid[path.Clean(c.Where)] || v.units[c.Environment] != nil
}
