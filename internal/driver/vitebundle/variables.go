package vitebundle

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// withheldPrefix marks the job's variables that a build does not inherit.
const withheldPrefix = "VITE_"

// isEmbedded reports whether Vite, Create React App or Next.js copies a variable into the bundle.
func isEmbedded(variable string) bool {
	return slices.ContainsFunc([]string{withheldPrefix, "REACT_APP_", "NEXT_PUBLIC_"}, func(prefix string) bool { return strings.HasPrefix(variable, prefix) })
}

// embeddedSecrets returns the variables of a spec's secretEnv that are embedded.
func embeddedSecrets(spec *document.Node) (names []string) {
	for _, f := range spec.Get("secretEnv").Fields() {
		if isEmbedded(f.Key) {
			names = append(names, f.Key)
		}
	}
	return names
}

// warnAboutVariables names the job's variables that are meant for a bundle, but that no Unit declares.
func (s *session) warnAboutVariables() {
	if s.unit.Undeclared == nil {
		return
	}
	var withheld, inherited []string
	for _, entry := range slices.Sorted(slices.Values(s.driver.options.Env)) {
		switch name, value, _ := strings.Cut(entry, "="); {
		case value == "", !isEmbedded(name), !s.unit.Undeclared(name):
		case strings.HasPrefix(name, withheldPrefix):
			withheld = append(withheld, name)
		default:
			inherited = append(inherited, name)
		}
	}
	const fix = "; declare build variables in spec.env or spec.secretEnv"
	if len(withheld) > 0 {
		s.warn(fmt.Sprintf("the build does not get the job's %s"+fix, wording.All(withheld)))
	}
	if len(inherited) > 0 {
		s.warn(fmt.Sprintf("a bundle is reused regardless of the job's %s, also in other environments"+fix, wording.All(inherited)))
	}
}
