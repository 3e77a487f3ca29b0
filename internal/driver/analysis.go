package driver

import (
	"io/fs"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// An Analyzer reads what a Unit's document and source say before anything runs. It starts nothing and asks nobody; what cannot
// be read that way is left out.
type Analyzer interface {
	Analyze(s Subject) Analysis
}

// Analyzer returns the Analyzer of a kind, or nil if it has none.
func (r Registry) Analyzer(kind string) Analyzer {
	s, _ := r[kind].(Analyzer)
	return s
}

// Analyze analyzes a Unit of a kind. Kinds that cannot be analyzed have an empty Analysis.
func (r Registry) Analyze(kind string, s Subject) Analysis {
	analyzer := r.Analyzer(kind)
	if analyzer == nil {
		return Analysis{}
	}
	return analyzer.Analyze(s)
}

// A Dependent driver makes something of more than a Unit's source: then a change there is a change of the Unit.
type Dependent interface {
	// ExternalInputs are the parts of the tree outside of the Unit's source.path that its outcome depends on, which its input hash does not cover.
	ExternalInputs(s Subject) []Part
}

// ExternalInputs is that of the driver of a kind; nil where there is nothing of the sort.
func (r Registry) ExternalInputs(kind string, s Subject) []Part {
	if d, ok := r[kind].(Dependent); ok {
		return d.ExternalInputs(s)
	}
	return nil
}

// A Subject is a Unit to analyze, authored or desired.
type Subject struct {
	// Environment is the Unit's; Run is the one that this run is about, "" when it is about several.
	Environment, Run string
	// Spec is the Unit's spec. References may stand in it.
	Spec *document.Node
	// Tree holds the Unit's source, nil when it is not known.
	Tree Tree
}

// A Tree is the source tree of one revision, in which links are followed.
type Tree interface {
	fs.ReadDirFS
	fs.ReadFileFS
	// ID names the content at a path, with all that links lead to: equal ids mean equal content; "" when there is no telling.
	ID(path string) string
	// Real is the path of what is at a path once links are followed, false when nothing is.
	Real(path string) (string, bool)
}

// An Analysis holds the findings about a Unit that need no tool run.
type Analysis struct {
	// Faults are what can never work, each with a Pointer below spec.
	Faults []*Error
	// Warnings are what can work, but may not be what its author meant, each with a Pointer below spec.
	Warnings []*Error
	// Broken is why its driver will fail for certain, nil when nothing says so. That is a warning where the Unit can wait for its source to be
	// mended, and a fault where another one would be torn down for it. It has a Pointer below spec.
	Broken *Error
	// Claim is what the Unit alone may manage, nil when it has nothing of the sort or it cannot be told.
	Claim *Claim
}

// A Claim is one thing in the world that only one Unit may manage, for example a Terraform state: what two Units share, each
// of them destroys for the other.
type Claim struct {
	// Key is equal for equal things. It may be made of secrets: never show it.
	Key string
	// Shown is the thing in words, without secrets: "the s3 state dev/app.tfstate in bucket states".
	Shown string
	// Pointer is the part of the spec that says what is claimed.
	Pointer string
}

// A Part is a file or directory of a source tree.
type Part struct {
	// Path is where it is in the tree.
	Path string
	// Name says how people know it: "local module ../../modules/m".
	Name string
	// Relevant, if set, extracts the content that matters to the Unit. An edit that leaves it equal is not a change.
	Relevant func(Tree) string
}
