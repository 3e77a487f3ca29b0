package resource

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// A Project is the configuration of a repository (docs/spec/documents.md).
type Project struct {
	// File is where it was read from.
	File string
	Name string
	// WriteFormat is the format of new documents.
	WriteFormat document.Format
	// EnvironmentsPath and StackTemplatesPath are clean paths relative to the repository root.
	EnvironmentsPath, StackTemplatesPath string
	// The templates of branch names contain {environment}. CandidateTemplate may also contain {id} and {operation}.
	DesiredTemplate, ObservedTemplate, CandidateTemplate string
	SourceRevisionPolicy                                 SourceRevisionPolicy
	// LeaseTemplate is the ref template of the lease store, "" when leases are off.
	LeaseTemplate string
	// CheckoutExclude holds globs of paths that are checked out only for the Units that need them.
	CheckoutExclude []string
	// Unmanaged holds patterns of directories whose modules and applications have no Unit on purpose.
	Unmanaged []string
	// Document is the whole document as authored.
	Document *document.Node
}

// A SourceRevisionPolicy defines when a retained source revision is unavailable, and how to react.
type SourceRevisionPolicy struct {
	UnavailableWhen UnavailableWhen
	DuringApply     WhenUnavailable
	DuringPlan      WhenUnavailable
}

// UnavailableWhen says which retained revisions count as gone.
type UnavailableWhen string

// The values of UnavailableWhen.
const (
	Missing                 UnavailableWhen = "missing"
	OutsideCandidateHistory UnavailableWhen = "outside-candidate-history"
)

// WhenUnavailable says what to do about a revision that is gone.
type WhenUnavailable string

// The values of WhenUnavailable.
const (
	Refresh WhenUnavailable = "refresh"
	Refuse  WhenUnavailable = "error"
)

// ProjectFileNames are the names that the Project file may have; a repository has exactly one of them in its root.
func ProjectFileNames() []string {
	return []string{"gitopsctr.yaml", "gitopsctr.yml", ".gitopsctr.yaml", ".gitopsctr.yml"}
}

// ErrNoProject is returned when a repository has no Project file.
var ErrNoProject = errors.New("no Project file, gitopsctr.yaml at the root of the repository; where there is Terraform already: gitopsctr init; else: gitopsctr create project")

// FindProject reads the Project in a directory and returns the path of its document.
func FindProject(root fs.FS, dir string) (*Project, string, error) {
	var found []string
	for _, name := range ProjectFileNames() {
		name = path.Join(dir, name)
		switch info, err := fs.Stat(root, name); {
		case errors.Is(err, fs.ErrNotExist):
			continue
		case err != nil:
			return nil, "", fmt.Errorf("looking for the Project file: %w", err)
		case !info.IsDir():
			found = append(found, name)
		}
	}
	switch len(found) {
	case 0:
		return nil, "", ErrNoProject
	case 1:
	default:
		return nil, "", fmt.Errorf("more than one Project file: %s; keep one of them", strings.Join(found, ", "))
	}
	data, err := fs.ReadFile(root, found[0])
	if err != nil {
		return nil, found[0], fmt.Errorf("reading the Project file: %w", err)
	}
	p, err := DecodeProject(found[0], data)
	return p, found[0], err
}

// DecodeProject reads a Project. It returns all problems as document.Errors.
func DecodeProject(file string, data []byte) (*Project, error) {
	n, err := document.Decode(file, data)
	if err != nil {
		return nil, err
	}
	if _, err := kindOf(file, n, CoreAPI, []string{"Project"}); err != nil {
		return nil, err
	}
	if err := shape.Check(file, "", projectShape, n); err != nil {
		return nil, err
	}
	spec := shape.Complete(projectShape, n).Get("spec")
	refs := spec.Path("environmentDefaults", "refs")
	policy := spec.Get("sourceRevisionPolicy")
	return &Project{
		File:               file,
		Name:               n.Path("metadata", "name").Str(),
		WriteFormat:        document.Format(spec.Get("writeFormat").Str()),
		EnvironmentsPath:   path.Clean(spec.Get("environmentsPath").Str()),
		StackTemplatesPath: path.Clean(spec.Get("stackTemplatesPath").Str()),
		DesiredTemplate:    cmp.Or(refs.Get("desired").Str(), "gitopsctr/desired/{environment}"),
		ObservedTemplate:   cmp.Or(refs.Get("observed").Str(), "gitopsctr/observed/{environment}"),
		CandidateTemplate:  cmp.Or(refs.Get("candidate").Str(), "gitopsctr/candidates/{environment}/{id}"),
		SourceRevisionPolicy: SourceRevisionPolicy{
			UnavailableWhen: UnavailableWhen(cmp.Or(policy.Get("unavailableWhen").Str(), string(OutsideCandidateHistory))),
			DuringApply:     WhenUnavailable(cmp.Or(policy.Get("whenUnavailableDuringApply").Str(), string(Refresh))),
			DuringPlan:      WhenUnavailable(cmp.Or(policy.Get("whenUnavailableDuringPlan").Str(), string(Refuse))),
		},
		LeaseTemplate:   spec.Path("effectLease", "store", "branch", "ref").Str(),
		CheckoutExclude: document.As[[]string](spec.Path("checkout", "exclude")),
		Unmanaged:       document.As[[]string](spec.Get("unmanaged")),
		Document:        n,
	}, nil
}

var projectShape = envelopeShape(GVK{CoreAPI, "Project"}, "Configuration of a repository whose environments gitopsctr delivers.",
	shape.Object("", shape.Required("name", shape.Text(projectName), "Name of the project.")),
	shape.Required("spec", shape.Object("The configuration.",
		shape.Default("writeFormat", shape.OneOf("yaml", "json"), document.NewString("yaml"), "Format of the documents that are written."),
		shape.Default("environmentsPath", shape.Text(SourcePathRule), document.NewString("deployment/environments"),
			"Directory that holds one directory per environment."),
		shape.Default("stackTemplatesPath", shape.Text(SourcePathRule), document.NewString("deployment/stack-templates"),
			"Directory of the StackTemplates."),
		shape.Omitted("environmentDefaults", shape.Object("Defaults of all environments.",
			shape.Required("refs", &shape.Shape{Kind: shape.ObjectKind, AtLeastOne: true, Doc: "Branches of an environment.", Fields: []shape.Field{
				shape.Omitted("desired", shape.Text(environmentTemplate), "Branch of the desired state; must contain {environment}."),
				shape.Omitted("observed", shape.Text(environmentTemplate), "Branch of the observed state; must contain {environment}."),
				shape.Omitted("candidate", shape.Text(candidateTemplate),
					"Branch of a change under review; must contain {environment}, may contain {id} and {operation}."),
			}}, "Branches of an environment.")), "Defaults of all environments."),
		shape.Omitted("sourceRevisionPolicy", shape.Object("How to handle a Unit whose source commit is unavailable.",
			shape.Omitted("unavailableWhen", shape.OneOf(string(Missing), string(OutsideCandidateHistory)),
				"When a commit is unavailable. missing: it does not exist. outside-candidate-history (the default): also if it is not an ancestor of the applied commit."),
			shape.Omitted("whenUnavailableDuringApply", shape.OneOf(string(Refresh), string(Refuse)),
				"refresh (the default): use the applied commit; error: fail."),
			shape.Omitted("whenUnavailableDuringPlan", shape.OneOf(string(Refuse), string(Refresh)),
				"error (the default): fail; refresh: use the applied commit."),
		), "How to handle a Unit whose source commit is unavailable."),
		shape.Required("effectLease", shape.OrNull(shape.Object("Leases that keep two runs from changing the same Unit at once.",
			shape.Required("store", shape.OrNull(shape.Object("",
				shape.Required("branch", shape.Object("",
					shape.Required("ref", shape.Text(leaseTemplate), "Branch of the leases; may contain {environment}.")),
					"Leases are kept on a branch."),
			)), "Where leases are kept; null: no leases."))), "Locks that stop two runs from changing a Unit at once. null disables them."),
		shape.Added("checkout", shape.Object("The private copies of the repository in which drivers run.",
			shape.Required("exclude", shape.List(shape.Text(SourcePathRule)),
				"Globs, relative to the repository root, of large paths that are checked out only for Units that have them as inputs."),
		), "The private copies of the repository in which drivers run."),
		shape.Added("unmanaged", shape.List(shape.Text(SourcePathRule)),
			"Directories or patterns, relative to the repository root, whose Terraform roots, Terragrunt units and applications have no Unit on purpose."),
	), "The configuration."))
