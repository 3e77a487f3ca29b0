package validation

import (
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A unitAnalyzer runs the drivers' static analysis, which reads a Unit's spec and source files without starting a tool.
type unitAnalyzer struct {
	drivers  driver.Registry
	modules  driver.Tree
	problems *problemList
	// run is the selected environment if exactly one is selected, and otherwise "".
	run string

	// sawClaims is set once check has analyzed a Unit whose driver makes claims. Until then no claims need to be compared.
	sawClaims bool
	// baseImages holds the unpinned base images of the Units that check has analyzed.
	baseImages map[*resource.AuthoredUnit][]driver.BaseImage
}

// check runs the driver's static analysis, which compares a Unit's document with the declarations in its source. It skips a Unit
// with a pinned revision, whose source is not in this tree.
func (a *unitAnalyzer) check(u *resource.AuthoredUnit) error {
	if u.PinsRevision() {
		return nil
	}
	a.sawClaims = a.sawClaims || a.drivers.Capabilities(u.Kind).Claims
	analysis := a.drivers.Analyze(u.Kind, driver.Subject{Run: a.run, Spec: u.Spec, Tree: a.modules})
	if len(analysis.BaseImages) > 0 {
		a.baseImages[u] = analysis.BaseImages
	}
	warnings := analysis.Warnings
	if analysis.Broken != nil {
		warnings = append(warnings, analysis.Broken)
	}
	for _, w := range warnings {
		var at report.Position
		if w.Pointer != "" {
			line, column := u.Spec.Locate(w.Pointer)
			at = report.Position{File: u.File, Line: int(line), Column: int(column), Pointer: u.At + "/spec" + w.Pointer}
		}
		a.problems.add(report.Problem{Severity: report.Warning, Position: at, Message: w.Detail, Fix: w.Fix, OfImageBuild: w.OfImageBuild})
	}
	return ownership.ErrorsAt(u, analysis)
}

// claim returns the resource that a Unit of an environment manages, such as a Terraform state. It returns nil if the analysis finds
// none, or if the Unit has a pinned revision.
func (a *unitAnalyzer) claim(environment string, u *resource.AuthoredUnit) *driver.Claim {
	if u.PinsRevision() {
		return nil
	}
	return a.drivers.Analyze(u.Kind, driver.Subject{Environment: environment, Run: a.run, Spec: u.Spec, Tree: a.modules}).Claim
}
