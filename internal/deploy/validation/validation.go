// Package validation checks authored documents: each against its format and its driver, and all against each other for references,
// cycles, shared state and branches (docs/spec/documents.md, section 9).
//
// The validate command and deployments use the same checks, through Validator.Validate and Findings. The package contacts no
// remote, runs no tool and prints nothing.
package validation

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Request selects the documents to check. The zero value selects the Project and every Environment.
type Request struct {
	// Files are paths relative to the repository root.
	Files        []string
	Environments []string
	// FailFast reports nothing after the first error.
	FailFast bool
	// Portable reports fields that the Python implementation does not have as errors.
	Portable bool
	// Expanded, if set, receives each Unit of the Stacks among Files in authored form, with its qualified name.
	Expanded func(name string, unit *document.Node)
}

// A Validator checks the documents of one checkout.
type Validator struct {
	// Repository holds the documents and the branches that the clone knows.
	Repository *environment.Repository
	// Root is the absolute directory of the checkout.
	Root    string
	Drivers driver.Registry
	// Sources lists the checkout as a source tree. It is called at most once, for the first Unit with a source.
	Sources func(ctx context.Context) (source.Tree, error)
}

// A Result holds the findings of a validation.
type Result struct {
	// Advice is for the log only: scripts may expect no Problems in a valid project.
	Advice []report.Problem
	// Problems are the errors and warnings in the order of discovery. Errors counts the errors.
	Problems []report.Problem
	Errors   int
	// Documents counts the valid documents, Environments the checked environments.
	Documents, Environments int
}

// Validate checks the selected documents.
func (c Validator) Validate(ctx context.Context, r Request) Result {
	v := newValidation(c.Repository.Work, c.Drivers, r)
	v.modules = ownership.Worktree{FS: v.tree, Dir: c.Root}
	v.inputs = sync.OnceValues(func() (inputTrees, error) { return c.inputTrees(ctx) })
	v.analyzeFiles = true
	v.checkout(ctx, c.Repository)
	v.result.Documents = len(v.valid)
	v.result.Problems = v.numbers.withoutFalseWarnings(v.result.Problems)
	return v.result
}

// A validation collects the findings about one tree.
type validation struct {
	request Request
	drivers driver.Registry
	project environment.Project
	// tree, modules and inputs are the same files as documents, for static analysis and for selecting inputs.
	tree    *authored.Tree
	modules driver.Tree
	inputs  func() (inputTrees, error)
	// skipSchemas leaves documents to the decoders, which apply the same rules much faster.
	skipSchemas bool
	// analyzeFiles enables fileUsage, which parses every module again and is too slow for deployments.
	analyzeFiles bool

	// decoded caches documents by file. linted and valid are sets of files.
	decoded       map[string]*document.Node
	linted, valid map[string]bool
	// configured are the branches of all environments, nil until they are read.
	configured []environment.RoleRef
	// units are the direct Units of each environment that was checked as a whole.
	units map[string]map[string]*resource.AuthoredUnit
	// templates caches readTemplate.
	templates map[string]*stack.Template
	// graphs caches graphOf.
	graphs map[string]*unitGraph
	// numbers collects the uses of numbers in all Units.
	numbers numberUses
	// analyzed reports whether any Unit went through static analysis.
	analyzed bool
	// reported holds the positions and messages of errors.
	reported map[string]bool
	// added is the set of the result's Problems. The Stacks of a template have its findings in every environment.
	added  map[report.Problem]bool
	result Result
}

func newValidation(tree *authored.Tree, drivers driver.Registry, r Request) *validation {
	return &validation{request: r, tree: tree, drivers: drivers, decoded: map[string]*document.Node{},
		linted: map[string]bool{}, valid: map[string]bool{}, reported: map[string]bool{}, added: map[report.Problem]bool{}, numbers: numberUses{},
		units: map[string]map[string]*resource.AuthoredUnit{}, graphs: map[string]*unitGraph{}, templates: map[string]*stack.Template{}}
}

// checkout runs the checks of the validate command.
func (v *validation) checkout(ctx context.Context, repository *environment.Repository) {
	var err error
	if v.project, err = environment.LoadProject(v.tree); err == nil {
		err = resource.CheckSchema(v.project.File, v.project.Document, resource.NoProfile)
	}
	if err != nil {
		v.fail(err)
		return
	}
	v.lint(v.project.File, v.project.Document)
	for _, file := range v.request.Files {
		v.record(path.Clean(file), v.file(path.Clean(file)))
	}
	names := slices.Compact(slices.Sorted(slices.Values(v.request.Environments)))
	for _, name := range names {
		v.unread(path.Join(v.project.EnvironmentsPath, name), names)
	}
	if len(v.request.Files) == 0 && len(names) == 0 {
		names = v.wholeProject()
	}
	for _, name := range names {
		v.result.Environments++
		env, file, err := environment.Load(v.tree, v.project, name)
		if err == nil {
			err = resource.CheckSchema(file, env.Document, resource.NoProfile)
		}
		if v.record(file, err); err == nil {
			v.fail(v.refs(ctx, repository, env))
			v.environment(env)
			v.recommendProven(env)
		}
	}
	v.fail(v.claims())
	if len(names) > 0 {
		v.coverage(names)
	}
}

// wholeProject checks the files that belong to no environment, and returns the names of all environments.
func (v *validation) wholeProject() []string {
	v.valid[v.project.File] = true
	v.stackTemplates(v.project.StackTemplatesPath)
	names, err := environment.Names(v.tree, v.project)
	switch {
	case err != nil:
		v.fail(err)
	case len(names) == 0:
		v.noEnvironment()
	default:
		v.unread(v.project.EnvironmentsPath, names)
	}
	return names
}

// record reports the errors of a file, or counts it as valid.
func (v *validation) record(file string, err error) {
	if v.fail(err); err == nil {
		v.valid[file] = true
	}
}

// fail reports the errors in err, which may be nil.
func (v *validation) fail(err error) {
	for _, p := range report.Problems(err) {
		v.add(p)
	}
}

// failOnce is fail without repeats: every Stack of a template has the template's errors.
func (v *validation) failOnce(stack string, err error) {
	for _, p := range report.Problems(err) {
		unqualified := fmt.Sprint(p.Position, strings.ReplaceAll(p.Message, stack+"/", ""))
		if stack != "" && v.reported[unqualified] || v.reported[fmt.Sprint(p.Position, p.Message)] {
			continue
		}
		v.reported[unqualified] = true
		v.add(p)
	}
}

// warn reports input that is valid but probably unintended.
func (v *validation) warn(findings ...*document.Error) {
	for _, p := range report.Problems(document.Errors(findings)) {
		p.Severity = report.Warning
		v.add(p)
	}
}

func (v *validation) add(p report.Problem) {
	if v.request.FailFast && v.result.Errors > 0 {
		return
	}
	if v.added[p] {
		return
	}
	v.added[p] = true
	v.result.Problems = append(v.result.Problems, p)
	if p.Severity == report.Error {
		v.reported[fmt.Sprint(p.Position, p.Message)] = true
		v.result.Errors++
	}
}
