package vitebundle

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// checkWithheld refuses a new version of a site that names a variable of the job which its build does not get, because it would silently
// use its default, such as localhost. That also holds for a bundle that another environment has built.
//
// The secret of another Unit only causes a warning: sites often share code that names a key which just one of them may have.
func (s *session) checkWithheld(ctx context.Context) error {
	if len(s.spec.Job.withheld)+len(s.spec.Job.foreign) == 0 || s.keepsVersion(ctx) {
		return nil
	}
	const declare = "declare it in spec.env or spec.secretEnv"
	foreign, err := s.mentions(s.spec.Job.foreign)
	if err != nil {
		return err
	}
	if len(foreign) > 0 {
		s.warn(fmt.Sprintf("the build does not get another Unit's secret, which the site names: %s; if the site needs it, %s", listed(foreign), declare))
	}
	withheld, err := s.mentions(s.spec.Job.withheld)
	if err != nil || len(withheld) == 0 {
		return err
	}
	return driver.Invalid("/env", "the build does not get a variable of the job that the site names: "+listed(withheld),
		declare+`; if the site must do without it, remove it from the job, or set it to "" in the step that runs gitopsctr`)
}

// keepsVersion reports whether the run is a rollback, which cannot edit its document, or has the build inputs of the last deployment.
func (s *session) keepsVersion(ctx context.Context) bool {
	switch mode, earlier := s.unit.Mode, s.unit.Previous.Earlier; {
	case mode.RolledBack:
		return true
	case mode.Rebuild:
		return false
	default:
		return s.recordedDigest() != "" || (earlier != nil && earlier(ctx) != nil)
	}
}
