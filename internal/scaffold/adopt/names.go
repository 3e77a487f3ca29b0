package adopt

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// nameInstances gives each instance a name that is unique in its environment. Skipped instances get one too, so that answering
// a question does not rename other Units.
func (a *adoption) nameInstances() {
	taken := map[string]bool{}
	for _, u := range a.Existing {
		taken[u.Environment+"/"+u.Name] = true
		if in := a.instanceOf(u); in != nil {
			in.existing, in.environment, in.name = &u, u.Environment, u.Name
		}
	}
	for _, in := range a.instances {
		if in.existing != nil {
			continue
		}
		if in.name = a.shortName(in); taken[in.environment+"/"+in.name] {
			in.name = resourceName(in.home, a.Project)
		}
		for n, stem := 2, in.name; taken[in.environment+"/"+in.name]; n++ {
			in.name = resourceName(fmt.Sprintf("%s-%d", stem, n), "")
		}
		taken[in.environment+"/"+in.name] = true
	}
	named := filter(a.instances, func(in *instance) bool { return len(in.label) > 0 })
	if len(named) > 0 && !slices.ContainsFunc(named, func(in *instance) bool { return in.environment == a.Environment }) {
		for _, in := range filter(a.instances, func(in *instance) bool { return len(in.label) == 0 }) {
			in.remarks.add(noteFallback, in.home)
		}
	}
}

func (a *adoption) shortName(in *instance) string {
	parts := filter(strings.Split(in.home, "/"), func(part string) bool { return part != in.dirEnvironment && !oneOf(containers, part) })
	if last := path.Base(in.home); last == "accounts" || last == "projects" { // a root of this name manages them
		parts = append(parts, last)
	}
	return resourceName(strings.Join(parts, "-"), a.Project)
}

// instanceOf finds the instance that an existing Unit describes, even if the user has renamed or moved the Unit.
func (a *adoption) instanceOf(u ExistingUnit) *instance {
	found := a.instances
	for _, same := range []func(*instance) bool{
		func(in *instance) bool { return in.dir == path.Clean(u.SourcePath) },
		func(in *instance) bool { return in.environment == u.Environment },
		func(in *instance) bool { return a.shortName(in) == u.Name || resourceName(in.home, "") == u.Name },
	} {
		if found = filter(found, same); len(found) == 1 && found[0].existing == nil && !a.addsEnvironment(found[0], u) {
			return found[0]
		}
	}
	return nil
}

// addsEnvironment reports whether the user asked for the root of an existing Unit in another environment.
func (a *adoption) addsEnvironment(in *instance, u ExistingUnit) bool {
	return in.environment != u.Environment && (in.hasVariants() || in.hasPartialBackend() || a.Answers.statePerEnvironment(in.root))
}

func words(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') })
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
