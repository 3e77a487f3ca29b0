package runner

import (
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// embeddedSecretWarnings returns the warnings of an operator's reapply that keeps a bundle with a secret in it, because a reapply is also
// the usual way to deploy a rotated secret. The bundle is the Unit's own or that of a producer. A run warns once about each.
func (w *Session) embeddedSecretWarnings(t Task, mode driver.Mode, changes driver.Changes) (warnings []*report.Explanation) {
	if !mode.Redeploy {
		return nil
	}
	built := mode.Rebuild || changes.Publication == driver.BuildBundle
	for _, name := range append(t.Unit.Producers(), t.Unit.Name) {
		u := t.view.State.Unit(name)
		if u == nil || (built && name == t.Unit.Name) {
			continue
		}
		secrets := w.executor.Drivers.Analyze(u.Kind, driver.Subject{Spec: u.Spec}).EmbeddedSecrets
		if len(secrets) == 0 {
			continue
		}
		if _, warned := w.warnedBundles.LoadOrStore(name, true); !warned {
			warnings = append(warnings,
				report.Explain("a reapply does not rebuild the bundle of `%s`, so it keeps the %s that it was built with", name, report.Names(secrets)).
					Advising("to deploy a rotated secret, commit a change to that Unit, such as `env: {KEY_VERSION: \"2\"}`"))
		}
	}
	return warnings
}
