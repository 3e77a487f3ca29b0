package validation

import (
	"io/fs"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Scaffolding has the checks that need to know what init and create would write. Package scaffold implements them, and the engine passes
// them in, so that deployments do not import it.
type Scaffolding struct {
	Adopted        func(c Coverage) bool
	Gaps           func(c Coverage, environments []string) []Gap
	DependencyGaps func(c Coverage, environment string) []DependencyGap
	// FindWorkflow returns the generated workflow of the Project in home; file is "" if it has none.
	FindWorkflow func(tree fs.FS, home string) (file string, text []byte)
	// UnnamedVariables returns those variables that a workflow cannot pass to an environment's jobs.
	UnnamedVariables func(workflow []byte, environment string, variables []string) []string
}

// A Coverage is a Terraform repository with the Units that should cover it. The repository keeps changing after init: teams
// add roots, Terragrunt dependencies and terraform_remote_state data sources, and may forget to update the documents.
type Coverage struct {
	Tree    driver.Tree
	Project *resource.Project
	// Environments are the names of all environments. Those in Unexpanded have a Stack whose Units are not known.
	Environments, Unexpanded []string
	// Promoted are the environments that change only by promotion.
	Promoted []string
	// Units are the Units of all environments.
	Units []CoveredUnit
	// Specs are the specs of further Units, such as those in a StackTemplate that no Stack uses yet.
	Specs []*document.Node
	// IsAdded, if set, reports whether a file is not merged yet.
	IsAdded func(file string) bool
}

// A CoveredUnit is a Unit of the Project in a Coverage.
type CoveredUnit struct {
	Unit *resource.AuthoredUnit
	// Environment is the Unit's environment, and Name its qualified name.
	Environment, Name string
	// Producers are the Units that it waits for, each in the form of resource.ExternalName.
	Producers []string
	// Followed are the Producers whose changes run it again, which dependsOn does not.
	Followed []string
	// EnvironmentValue is the value that the Unit's fromEnvironment references point into.
	EnvironmentValue *document.Node
}

// ExternalName returns the name that the Unit has in Producers.
func (u CoveredUnit) ExternalName() string { return resource.ExternalName(u.Environment, u.Name) }

// Warning returns a warning at the Unit's source.path.
func (u CoveredUnit) Warning(message, fix string) *document.Error {
	return u.Unit.ErrorAt("/source/path", message, fix)
}

// A Gap is a part of the repository that the documents do not cover.
type Gap struct {
	Warning *document.Error
	// CommentIn is set for a root that is not merged yet. It names the one environment whose plan comments on the pull request for it.
	CommentIn string
}

// A DependencyGap is a Terragrunt dependency that the document of a Unit does not follow.
type DependencyGap struct {
	// Unit is the consumer's qualified name, and Dependency the directory of the producer.
	Unit, Dependency string
	// Producers are the qualified names of the Units of any environment that deploy that directory.
	Producers []string
	// Unlinked is set if the dependency is certain and has a Unit, which the document does not name at all.
	Unlinked bool
	Problem  *document.Error
}
