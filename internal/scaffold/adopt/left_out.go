package adopt

import (
	"slices"
	"strings"
)

// The answers of the first init are stored nowhere, so a later one finds again the environments that the team has left out, such as a
// developer's sandbox. In a Project that has Environments, --environments NAMES therefore also limits the ones that init adds.

const (
	noteLeftOutEnvironment = "gets no Unit in this environment, which the Project does not have. To add it, name it in --environments"
	askEnvironment         = "skipped, because nothing says which of the Project's environments it is in. Pass --environments ROOT:NAME"
)

// allowedEnvironments returns the environments that may get Units: those of the Project and of all flags. It returns nil if any may.
func (o Options) allowedEnvironments() []string {
	if len(o.Environments) == 0 || len(o.Answers.declaredEnvironments()) == 0 {
		return nil
	}
	allowed := slices.Concat(o.Environments, o.Answers.Promoting, strings.Fields(o.Answers.Environment))
	for _, text := range o.Answers.Environments {
		allowed = append(allowed, strings.Split(parseAnswer(text).Value, ",")...)
	}
	return slices.Compact(slices.Sorted(slices.Values(allowed)))
}

// leaveOutEnvironments marks the new instances that are in none of the allowed environments. They stay in the set, so that their files
// are not taken for those of another instance.
func (a *adoption) leaveOutEnvironments(allowed []string) {
	if allowed == nil {
		return
	}
	for _, in := range a.instances {
		switch {
		case in.existing != nil || slices.Contains(allowed, in.environment):
		case len(in.label) == 0:
			in.skip(askEnvironment, in.home)
		default:
			in.leftOut = true
			a.notes.Add(noteLeftOutEnvironment, in.place(in.environment))
		}
	}
}
