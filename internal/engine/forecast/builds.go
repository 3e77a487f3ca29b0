package forecast

import (
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A plan can be asked to test the builds of images and sites. A build does not need all values of its Unit: a Dockerfile can be tested before
// another Unit has created the image's repository. So such a Unit is planned even if a value cannot be assumed, and its driver decides
// whether the build can run.

// testsBuild reports whether the plan of a declared Unit is to build.
func (k *knowledge) testsBuild(name string) bool {
	d := k.decision(name)
	if k.static || d == nil || d.Declaration == nil || d.Declaration.Unit == nil {
		return false
	}
	return k.drivers.TestsBuild(d.Declaration.Kind(), d.Declaration.Unit.Spec)
}

// assumerFor returns the source of a consumer's values in the second round.
func (k *knowledge) assumerFor(consumer string) expression.Assumer {
	if k.testsBuild(consumer) {
		return buildAssumption{k}
	}
	return k
}

// A buildAssumption also supplies a placeholder for a value that has never existed, unless it is known to stay missing.
type buildAssumption struct{ known *knowledge }

// Assume implements expression.Assumer.
func (a buildAssumption) Assume(ref *expression.Reference) (expression.Evidence, bool) {
	if evidence, assumed := a.known.Assume(ref); assumed {
		return evidence, true
	}
	producer := a.known.decision(ref.Unit)
	waitsToo := producer != nil && len(producer.Waits) > 0
	willExist := a.known.survives(ref.Unit) && a.known.willExist(ref)
	return expression.Evidence{Document: a.known.valueOf(ref).planned, Fingerprint: builder.PlannedBlob}, waitsToo || willExist
}

// warnOfUntestedBuild adds a warning to a Unit that was to be built, and has no plan.
func (s *summary) warnOfUntestedBuild(r *report.UnitResult) {
	if r.Forecast.Certainty == report.Deferred && !r.Is(report.Failed) && s.known.testsBuild(r.Unit) {
		warning := report.Explain("the build was not tested, because this Unit cannot be planned before its producers are deployed")
		r.AddWarning(warning)
		s.report.Emit(warning.UnitProblem(report.Warning, r.Unit))
	}
}
