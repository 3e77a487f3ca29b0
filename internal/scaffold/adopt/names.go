package adopt

import (
	"cmp"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// nameInstances gives each instance a name that is unique in its environment. Skipped instances get one too, so that answering
// a question does not rename other Units.
func (a *adoption) nameInstances() {
	parents := a.sharedParents()
	a.matchExistingUnits()
	taken := map[string]bool{}
	for _, u := range a.Existing {
		taken[u.Environment+"/"+u.Name] = true
	}
	for _, in := range a.instances {
		if in.existing != nil {
			continue
		}
		in.name = a.shortName(in, in.namedPath(parents[in.environment]))
		if taken[in.environment+"/"+in.name] {
			in.name = resourceName(in.home, a.Project)
		}
		stem := in.name
		for n := 2; taken[in.environment+"/"+in.name]; n++ {
			in.name = resourceName(fmt.Sprintf("%s-%d", stem, n), "")
		}
		taken[in.environment+"/"+in.name] = true
	}
	a.reportFallbackEnvironment()
}

// matchExistingUnits gives each instance that already has a Unit that Unit's environment and name.
func (a *adoption) matchExistingUnits() {
	bySource := map[string][]*instance{}
	for _, in := range a.instances {
		for _, dir := range appendNew(appendNew([]string{in.home}, in.appliedPath()), in.moduleDir()) {
			bySource[dir] = append(bySource[dir], in)
		}
	}
	for _, u := range a.Existing {
		if in := a.instanceOf(u, bySource[u.appliedPath()]); in != nil {
			in.existing = &u
			in.environment = u.Environment
			in.name = u.Name
		}
	}
}

// reportFallbackEnvironment notes the instances that are in Options.Environment only because nothing names their environment, if
// all other instances are in different environments.
func (a *adoption) reportFallbackEnvironment() {
	named := filter(a.instances, func(in *instance) bool { return len(in.label) > 0 })
	if len(named) == 0 || slices.ContainsFunc(named, func(in *instance) bool { return in.environment == a.Environment }) {
		return
	}
	for _, in := range filter(a.instances, func(in *instance) bool { return len(in.label) == 0 }) {
		in.remarks.add(noteFallback, in.home)
	}
}

// sharedParents returns, by environment, the directory that contains all units that run in place.
func (a *adoption) sharedParents() map[string]string {
	parents := map[string]string{}
	for _, in := range filter(a.instances, (*instance).inPlace) {
		parent := cmp.Or(parents[in.environment], path.Dir(in.home))
		for !below(in.home, parent) && parent != "." {
			parent = path.Dir(parent)
		}
		parents[in.environment] = parent
	}
	return parents
}

// namedPath returns the part of the instance's path from which its name is made. Terragrunt layouts are deep, so it leaves out the
// accounts and regions above an environment if they are in parent, the directory that all its units share.
func (in *instance) namedPath(parent string) string {
	switch elements := strings.Split(parent, "/"); {
	case !in.inPlace() || parent == "" || in.home == ".":
		return in.home
	case slices.Contains(elements, in.dirEnvironment):
		return relative(path.Join(elements[:slices.Index(elements, in.dirEnvironment)+1]...), in.home)
	case in.selector != "" && in.dirEnvironment == "":
		return relative(parent, in.home)
	}
	return in.home
}

// maxName is the length of the longest valid name.
const maxName = 63

// shortName makes a Unit name from a path, without the environment and without generic directories such as terraform.
func (a *adoption) shortName(in *instance, home string) string {
	parts := filter(strings.Split(home, "/"), func(part string) bool { return part != in.dirEnvironment && !oneOf(containers, part) })
	if last := path.Base(in.home); last == "accounts" || last == "projects" { // a root of this name manages them
		parts = append(parts, last)
	}
	for in.inPlace() && len(parts) > 1 && len(strings.Join(parts, "-")) > maxName { // drop whole directories, not single words
		parts = parts[1:]
	}
	return resourceName(strings.Join(parts, "-"), a.Project)
}

// instanceOf returns the instance that an existing Unit describes, even if the user has renamed or moved the Unit. It narrows the
// candidates by source, then by environment and then by name, until one is left. It returns nil if none matches.
func (a *adoption) instanceOf(u ExistingUnit, found []*instance) *instance {
	for _, same := range []func(*instance) bool{
		func(in *instance) bool { return in.mayBe(u) },
		func(in *instance) bool { return in.environment == u.Environment },
		func(in *instance) bool {
			return a.shortName(in, in.home) == u.Name || resourceName(in.home, "") == u.Name
		},
	} {
		found = filter(found, same)
		if len(found) == 1 && found[0].existing == nil && !a.addsEnvironment(found[0], u) {
			return found[0]
		}
	}
	return nil
}

func (u ExistingUnit) appliedPath() string {
	return path.Clean(cmp.Or(resource.AppliedPath(u.Spec), u.SourcePath))
}

// mayBe reports whether an existing Unit has the instance's source. A Terragrunt unit matches whether it was adopted in place or
// converted to plain Terraform, because it must not get a second Unit for its state.
func (in *instance) mayBe(u ExistingUnit) bool {
	source := u.appliedPath()
	if source == in.appliedPath() || source == in.home {
		return true
	}
	if source != in.moduleDir() {
		return false
	}
	backend := in.terragrunt.Backend
	if backend == nil || len(in.terragrunt.Variables) > 0 {
		return in.environment == u.Environment || in.selector != ""
	}
	return !slices.ContainsFunc(backendTypes[backend.Type].address, func(name string) bool {
		existing := u.Spec.Path("terraform", "backend", name).Str()
		return existing != "" && existing != backend.Settings[name] && !isUnknown(backend.Settings[name])
	})
}

// addsEnvironment reports whether the instance deploys the root of an existing Unit to a further environment, with a state of its
// own. The instance is then not that Unit.
func (a *adoption) addsEnvironment(in *instance, u ExistingUnit) bool {
	if in.environment == u.Environment {
		return false
	}
	if in.hasVariants() || in.hasPartialBackend() || a.Answers.statePerEnvironment(in.root) {
		return true
	}
	selectedByVariable := in.inPlace() && in.selector != "" && in.dirEnvironment == ""
	return selectedByVariable || in.rendersOtherState(u)
}

// words splits text into lower-case runs of ASCII letters and digits.
func words(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool {
		isLetter := r >= 'a' && r <= 'z'
		isDigit := r >= '0' && r <= '9'
		return !isLetter && !isDigit
	})
}

// resourceName turns text into a valid document name, or returns the fallback. A name that is too long loses its first words.
func resourceName(text, fallback string) string {
	for rest := words(text); len(rest) > 0; rest = rest[1:] {
		if name := strings.Join(rest, "-"); resource.CheckUID(name) == nil {
			return name
		}
	}
	return fallback
}
