package report

import "slices"

// OutdatedTemplates returns the errors with which a scheduled run ends: one for each template that the problems report as outdated. Other
// runs only warn, so that the outage of a repository stops no release.
func OutdatedTemplates(problems []Problem) (errs []Problem) {
	var names []string
	for _, p := range problems {
		if p.OutdatedTemplate == "" || slices.Contains(names, p.OutdatedTemplate) {
			continue
		}
		names = append(names, p.OutdatedTemplate)
		failure := Explain("the scheduled run fails, because it cannot look for a newer version of the template `%s`", p.OutdatedTemplate).
			Quoting(p.Explanation.Quotes...).
			Advising("check the repository's URL, and that the input `template-token` can read it").Problem(Error)
		failure.Position = p.Position
		errs = append(errs, failure)
	}
	return errs
}
