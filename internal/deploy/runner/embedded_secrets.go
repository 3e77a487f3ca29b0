package runner

import (
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// embeddedSecretWarnings returns the warnings of an operator's reapply that publishes a producer's bundle with a secret in it, because a
// reapply is also the usual way to deploy a rotated secret. Only the producer's driver has the present value to compare. So a run warns
// once about each bundle, unless it has reapplied that producer too.
func (w *Session) embeddedSecretWarnings(t Task, mode driver.Mode) (warnings []*report.Explanation) {
	if mode.Reapply {
		w.settledBundles.Store(t.Unit.Name, true)
	}
	if !mode.Redeploy {
		return nil
	}
	for _, name := range t.Unit.Producers() {
		u := t.view.State.Unit(name)
		if u == nil {
			continue
		}
		secrets := w.executor.Drivers.Analyze(u.Kind, driver.Subject{Spec: u.Spec}).EmbeddedSecrets
		if len(secrets) == 0 {
			continue
		}
		if _, settled := w.settledBundles.LoadOrStore(name, true); !settled {
			warnings = append(warnings,
				report.Explain("a reapply does not rebuild the bundle of `%s`, so it keeps the %s that it was built with", name, report.Names(secrets)).
					Advising("to deploy a rotated secret, commit a change to that Unit, such as `env: {KEY_VERSION: \"2\"}`"))
		}
	}
	return warnings
}
