// Package adopt proposes the documents for an existing Terraform repository, and later finds what they do not cover. It reads files
// and runs nothing.
//
// A root is a directory in which Terraform or Terragrunt runs. An instance is one way to run it: an environment, a workspace,
// var files and backend settings. Each instance becomes a Unit. If the repository does not determine an instance's state or var
// files, the instance is skipped, because a wrong guess duplicates or destroys resources. A note then names the flag that answers
// the question.
//
// A Terragrunt unit runs in place: its Unit keeps calling Terragrunt, and holds none of its values.
package adopt

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/workflowfile"
)

// Options are the inputs of Propose besides the repository.
type Options struct {
	// Project names the Unit of a root whose directory provides no name.
	Project string
	// Environment is the environment of roots for which nothing else names one.
	Environment string
	Answers     Answers
	// ForAction reports that the forge has Actions. The Action then runs the Units, in the generated workflow or in the team's own, so notes
	// about the tool that it installs apply.
	ForAction bool
	// Existing lists the Terraform Units that already have a document.
	Existing []ExistingUnit
	// HasMarkedUnit reports that a Unit of any kind has spec.existing.
	HasMarkedUnit bool
	// AtAdoption, if set, returns the tree of the commit that added the first Unit of any kind. The tree is nil if no Unit is committed.
	AtAdoption func() (driver.Tree, error)
	// Unmanaged holds the Project's patterns of directories that get no Unit.
	Unmanaged []string
	// Environments are the Environments that the Project already has.
	Environments []string
	Applications Applications
}

// An ExistingUnit is a Unit that already has a document. Propose matches it to an instance, and never changes the document.
type ExistingUnit struct {
	Environment, Name, SourcePath string
	// Outputs are the names in its terraform.observeOutputs.
	Outputs []string
	Spec    *document.Node
}

// A Proposal is the result of Propose: the Units that describe a repository, and the questions and assumptions for the user.
type Proposal struct {
	// Environments are sorted.
	Environments []string
	// FoundEnvironments also has those of the skipped instances.
	FoundEnvironments []string
	// AssumedEnvironments are those that only the files of applications name.
	AssumedEnvironments []string
	// Stages group the environments in the order of deployment.
	Stages [][]string
	// Graph has the Units from which Stages follows.
	Graph []*workflowfile.UnitNode
	// Units are sorted by environment and name.
	Units []scaffold.TerraformUnit
	// Skipped counts the instances that get no Unit until a question is answered.
	Skipped int
	// AwaitsStacks reports that an instance gets no Unit, because the user must copy a Stack for it.
	AwaitsStacks bool
	// MarkedExisting counts the new Units that are marked as existing.
	MarkedExisting int
	// Unmarked counts the other new Units.
	Unmarked int
	Notes    []scaffold.Note
	// SharedEnvironments are those of the new and the existing environments that are no stage of a release.
	SharedEnvironments []string
	// Automated reports that the repository has or had CI for other programs.
	Automated bool
	// JobFiles are the CI configurations and scripts of such a repository.
	JobFiles []string
	// DeployingJobs are the CI configurations that still deploy without gitopsctr.
	DeployingJobs []string
	// KubernetesJob reports that one of them seems to deploy to Kubernetes.
	KubernetesJob bool
	// SecretAnswers are the answers that hold a secret, and must not be printed.
	SecretAnswers []string
}

// An adoption is the working state of one call of Propose: the roots that its rootFinder found, and their instances. The larger
// steps have their own types, which get only the part of this state that they need.
type adoption struct {
	Options
	*rootFinder
	environmentNames
	instanceSet
	// awaitingStacks are the environments into which the user must copy a Stack.
	awaitingStacks []string
}

// Propose finds the root modules of a tree and returns their Units. An unusable answer is an *answerflag.Error. A problem with a single
// root is a note, never an error.
func Propose(tree config.Tree, o Options) (Proposal, error) {
	a, err := adopt(tree, o)
	if err != nil {
		return Proposal{}, err
	}
	a.leaveToStacks()
	return a.proposal(), nil
}

// adopt finds the instances of a tree, and configures or skips each of them.
func adopt(tree config.Tree, o Options) (*adoption, error) {
	allowed := o.allowedEnvironments()
	if len(allowed) == 1 { // no other environment could take the roots for which nothing names one
		o.Environment = allowed[0]
	}
	a, err := discover(tree, o)
	if err != nil {
		return nil, err
	}
	if implied, ok := a.impliedOptions(); ok { // the names of environments affect which files and directories belong to one
		o = implied
		if a, err = discover(tree, o); err != nil {
			return nil, err
		}
	}
	tools := newToolChooser(a.repository, a.jobFiles(), a.ForAction)
	checker := answerChecker{instanceSet: a.instanceSet, answers: o.Answers, environment: o.Environment, applications: o.Applications}
	if err := checker.checkAnswers(); err != nil {
		return nil, err
	}
	a.nameInstances()
	a.leaveOutEnvironments(allowed)
	a.setSelectorValues()
	a.readTerragrunt()

	// Give each instance its state, variables and tool. Only then can the instances be compared with each other.
	for _, in := range a.instances {
		if err := a.configure(in); err != nil {
			return nil, err
		}
		tools.choose(in)
	}
	if err := a.markDeployed(); err != nil {
		return nil, err
	}
	a.skipSharedStates()
	newLinker(a.instanceSet, o.Answers.RemoteStates).linkInstances()
	a.reportHiddenRoots()
	a.reportIgnoredAnswers()
	a.reportUnstoredExclusions()
	a.reportJobVariables()
	a.reportJobBackends()
	a.skipUnusable()
	return a, nil
}

// discover finds the roots of a tree, and the instances of each root.
func discover(tree config.Tree, o Options) (*adoption, error) {
	roots := newRootFinder(tree, o.Answers.Exclude, o.Unmanaged)
	roots.applicationPaths = o.Applications.Paths
	roots.assignments = broadestFirst(o.Answers.Environments)
	if err := roots.findRoots(); err != nil {
		return nil, err
	}
	return newAdoption(roots, o), nil
}

// newAdoption finds the instances of the roots that a finder has found.
func newAdoption(roots *rootFinder, o Options) *adoption {
	a := &adoption{Options: o, rootFinder: roots}
	a.environmentNames = environmentNames{declared: o.Answers.declaredEnvironments(), fallback: o.Environment}
	fileAssigner{a.rootFinder, a.environmentNames}.assignFiles()
	a.readAtlantis()
	a.findEnvironmentDirs()
	a.findJobWorkspaces()
	a.targetUnscopedAnswers()
	finder := instanceFinder{environmentNames: a.environmentNames, answers: o.Answers, existing: o.Existing}
	a.instanceSet = finder.instancesOfAll(a.roots)
	return a
}

// skipUnusable skips the instances whose document would be invalid, and all instances that depend on a skipped one.
func (a *adoption) skipUnusable() {
	for _, in := range a.instances {
		if _, err := scaffold.Text(in.unit(), "unit.yaml"); err != nil {
			in.skip("skipped, because its document would be invalid: "+err.Error(), in.home)
		}
	}
	a.skipDependents()
}

// proposal collects the Units and the notes.
func (a *adoption) proposal() Proposal {
	a.reportUnusedFiles()
	p := Proposal{AwaitsStacks: len(a.awaitingStacks) > 0}
	for _, in := range filter(a.instances, func(in *instance) bool { return !in.leftOut }) {
		if len(in.label) > 0 {
			p.FoundEnvironments = lists.AppendNew(p.FoundEnvironments, in.environment)
		}
		if in.skipped() {
			p.Skipped++
			a.notes.Merge(in.questions)
			continue
		}
		if in.deployed {
			p.MarkedExisting++
		} else if in.existing == nil {
			p.Unmarked++
		}
		p.Units = append(p.Units, in.unit())
		p.Environments = lists.AppendNew(p.Environments, in.environment)
	}
	for _, in := range a.instances {
		if !in.skipped() && in.existing == nil {
			a.notes.Merge(in.remarks)
		}
	}
	slices.SortFunc(p.Units, func(a, b scaffold.TerraformUnit) int {
		return cmp.Or(strings.Compare(a.Environment, b.Environment), strings.Compare(a.Name, b.Name))
	})
	p.AssumedEnvironments = a.applicationEnvironments()
	empty := a.emptyEnvironments(p.Environments, p.AssumedEnvironments)
	p.Notes = a.notes.Distinct()
	p.Environments = slices.Sorted(slices.Values(append(p.Environments, empty...)))
	p.Graph = unitGraph(filter(a.instances, func(in *instance) bool { return !in.skipped() }), empty)
	p.Stages = workflowfile.Stages(p.Graph, nil)
	p.SharedEnvironments = a.sharedEnvironments(slices.Concat(p.Environments, a.Environments))
	p.SecretAnswers = a.secretAnswers()
	p.Automated = a.hadAutomation()
	if p.Automated {
		p.JobFiles = a.jobFiles()
		p.DeployingJobs = a.deployingJobs(a.deploys)
		p.KubernetesJob = a.hasKubernetesJob()
	}
	return p
}

// filter returns a copy of the list with the items for which keep returns true.
func filter[T any](list []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(item T) bool { return !keep(item) })
}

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

// unitGraph returns the nodes that order the environments of the instances, and the empty ones.
func unitGraph(instances []*instance, empty []string) []*workflowfile.UnitNode {
	nodes := map[*instance]*workflowfile.UnitNode{}
	var all []*workflowfile.UnitNode
	for _, in := range instances {
		nodes[in] = &workflowfile.UnitNode{Environment: in.environment}
		all = append(all, nodes[in])
	}
	for _, in := range instances {
		for _, d := range in.dependencies {
			if producer := nodes[d.producer]; producer != nil {
				nodes[in].Producers = append(nodes[in].Producers, producer)
			}
		}
	}
	for _, name := range empty {
		all = append(all, &workflowfile.UnitNode{Environment: name})
	}
	return all
}
