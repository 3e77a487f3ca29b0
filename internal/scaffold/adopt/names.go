package adopt

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// nameInstances gives each instance a name that is unique in its environment. An instance that has a Unit keeps that Unit's name. The
// others try a short form of their path, then the whole path, and then add a number. Skipped instances get a name too, so that
// answering a question does not rename other Units.
func (a *adoption) nameInstances() {
	parents := a.sharedParents()
	unitMatcher{existing: a.Existing, answers: a.Answers, project: a.Project}.matchExistingUnits(a.instances)
	taken := map[string]bool{}
	for _, u := range a.Existing {
		taken[u.Environment+"/"+u.Name] = true
	}
	for _, in := range a.instances {
		if in.existing != nil {
			continue
		}
		in.name = in.shortName(in.namedPath(parents[in.environment]), a.Project)
		if taken[in.environment+"/"+in.name] {
			in.name = resourceName(in.home, a.Project)
		}
		stem := in.name
		for n := 2; taken[in.environment+"/"+in.name]; n++ {
			in.name = resourceName(fmt.Sprintf("%s-%d", stem, n), "")
		}
		taken[in.environment+"/"+in.name] = true
	}
	if a.Environment == sharedEnvironment && a.Answers.Environment == "" {
		a.reportSingleStates()
		return
	}
	a.reportFallbackEnvironment()
}

// reportFallbackEnvironment notes the instances that are in Options.Environment only because nothing names their environment. It does
// so only if other instances have named environments and none of those is Options.Environment, so that the default adds an environment.
func (a *adoption) reportFallbackEnvironment() {
	named := filter(a.instances, func(in *instance) bool { return len(in.label) > 0 })
	if len(named) == 0 || slices.ContainsFunc(named, func(in *instance) bool { return in.environment == a.Environment }) {
		return
	}
	for _, in := range filter(a.instances, func(in *instance) bool { return len(in.label) == 0 }) {
		in.remarks.Add(noteFallback, in.home)
	}
}

// sharedParents returns, by environment, the directory that contains all units that run in place.
func (s instanceSet) sharedParents() map[string]string {
	parents := map[string]string{}
	for _, in := range filter(s.instances, (*instance).inPlace) {
		parent := cmp.Or(parents[in.environment], path.Dir(in.home))
		for !below(in.home, parent) && parent != "." {
			parent = path.Dir(parent)
		}
		parents[in.environment] = parent
	}
	return parents
}

// namedPath returns the part of the instance's path from which its name is made. That is the whole path, except for a Terragrunt unit
// that runs in place. Terragrunt layouts are deep, so the leading directories that all units of the environment share are dropped, up
// to the last that names the environment: aws/prod/eu/vpc becomes eu/vpc. parent is the directory that these units share.
func (in *instance) namedPath(parent string) string {
	switch {
	case !in.inPlace() || parent == "" || in.home == ".":
		return in.home
	case slices.Contains(strings.Split(parent, "/"), in.dirEnvironment):
		for path.Base(parent) != in.dirEnvironment { // an account may have that name too
			parent = path.Dir(parent)
		}
		return relative(parent, in.home)
	case in.selector != "" && in.dirEnvironment == "":
		return relative(parent, in.home)
	}
	return in.home
}

// maxName is the length of the longest valid name.
const maxName = 63

// shortName makes a Unit name from a path, without the environment and without generic directories such as terraform.
func (in *instance) shortName(home, fallback string) string {
	isContainer := func(part string) bool {
		return oneOf(containers, part) || oneOf(containers, strings.TrimPrefix(part, "."))
	}
	parts := filter(strings.Split(home, "/"), func(part string) bool { return part != in.dirEnvironment && !isContainer(part) })
	if last := path.Base(in.home); last == "accounts" || last == "projects" { // as the root's own name, this says what it manages
		parts = append(parts, last)
	}
	for in.inPlace() && len(parts) > 1 && len(strings.Join(parts, "-")) > maxName { // drop whole directories, not single words
		parts = parts[1:]
	}
	return resourceName(strings.Join(parts, "-"), fallback)
}

// resourceName turns text into a valid document name, or returns the fallback. A name that is too long loses its first words.
func resourceName(text, fallback string) string {
	for rest := scaffold.Words(text); len(rest) > 0; rest = rest[1:] {
		if name := strings.Join(rest, "-"); resource.CheckUID(name) == nil {
			return name
		}
	}
	return fallback
}
