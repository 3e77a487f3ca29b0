package application

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// A Survey describes a repository and its Project, for init.
type Survey struct {
	Repository *Repository
	// Project names an image or manifests whose path provides no name.
	Project string
	// Environments may be in any order. There are none yet if all Terraform roots were skipped.
	Environments []Environment
	Answers      Answers
	// Assignments are the values of --environments. Those with a ROOT limit a source to some environments.
	Assignments []string
	// StackNames are the names that a new template cannot have.
	StackNames []string
	// Automated reports that the repository has or had CI for other programs.
	Automated bool
	// KubernetesJob reports that a CI configuration seems to deploy to Kubernetes.
	KubernetesJob bool
	// JobFiles are the CI configurations and scripts of such a repository.
	JobFiles []string
	// AtAdoption, if set, returns the tree of the commit that added the first Unit of any kind. The tree is nil if no Unit is committed.
	AtAdoption func() (driver.Tree, error)
}

// An Environment is an environment of the Project.
type Environment struct {
	Name string
	// Units are keyed by qualified name.
	Units map[string]*resource.AuthoredUnit
	// Sources are the environments whose images it copies, because it deploys only their promotions.
	Sources []string
	// Listed are the names in its spec.stacks.
	Listed []string
	// Shared reports that it serves the other environments, and so runs only the sources that name it.
	Shared bool
	// ReviewsAdoption reports that its policy checks a first deployment without a mark.
	ReviewsAdoption bool
}

// A Proposal is the result of a Survey.
type Proposal struct {
	// Units are complete, and none of them exists yet.
	Units []scaffold.Unit
	// Stacks say which of them belong to a template. The others are direct Units.
	Stacks []Stack
	// Pending are the Units that lack an answer, with each producer before its consumers. Missing lists the flags that they need.
	Pending []Pending
	Missing []*Flag
	// Skipped counts the Units that are left out until a note is answered.
	Skipped int
	// MarkedExisting counts the Units of charts and manifests that are marked as existing. Guarded counts the others whose environment
	// reviews adoptions, and Unmarked the rest.
	MarkedExisting, Guarded, Unmarked int
	// UncheckedImages reports that a marked Unit has an image of an Artifact, and no policy that checks it.
	UncheckedImages bool
	Notes           []scaffold.Note
}

// A Pending is a Unit that lacks an answer.
type Pending struct {
	// Source is its Dockerfile or directory.
	Source string
	// Command writes the Unit with placeholders. It is "" while there is no environment, and for the Unit of a template.
	Command string
}

// inReleaseOrder returns the environments with each after its sources. It has a copy of each map of Units.
func inReleaseOrder(environments []Environment) (ordered []Environment) {
	byName := map[string]Environment{}
	for _, e := range environments {
		byName[e.Name] = e
	}
	var add func(name string)
	add = func(name string) {
		e, isLeft := byName[name]
		if !isLeft {
			return
		}
		delete(byName, name)
		for _, source := range e.Sources {
			add(source)
		}
		units := map[string]*resource.AuthoredUnit{}
		maps.Copy(units, e.Units)
		e.Units = units
		ordered = append(ordered, e)
	}
	for _, name := range scaffold.InReleaseOrder(slices.Collect(maps.Keys(byName))) {
		add(name)
	}
	return ordered
}

// sourcePathOf returns "" for a Unit without a source.
func sourcePathOf(u *resource.AuthoredUnit) string {
	if dir := u.Spec.Path("source", "path").Str(); dir != "" {
		return path.Clean(dir)
	}
	return ""
}

// settingOf returns the value that an answer flag stands for in a Unit. It is "" if the Unit has none, or a reference.
func settingOf(u *resource.AuthoredUnit, flag *Flag) string {
	switch flag {
	case registryFlag:
		repository := u.Spec.Path("publish", "targets", firstTarget(u), "repository").Str()
		return repository[:max(strings.LastIndex(repository, "/"), 0)]
	case contextFlag:
		return cmp.Or(u.Spec.Path("cluster", "kubeContext").Str(), u.Spec.Path("delivery", "kubeContext").Str(),
			u.Spec.Path("delivery", "cluster", "kubeContext").Str())
	}
	return cmp.Or(u.Spec.Get("namespace").Str(), u.Spec.Path("delivery", "namespace").Str())
}
