package tgrun

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

// probeValue replaces a substitute to find out what depends on it.
const probeValue = "gitopsctr-probe"

// An expectation builds the outputs that Terragrunt will be given for one dependency. Unit.Resolve starts it with the outputs in the
// dependency's state, applies the changes that its plan announced, and adds the mock outputs that Terragrunt would add. The expectation
// records which parts of the result are substitutes for real values, so that probes can test whether the unit uses them.
type expectation struct {
	// owner identifies the dependency (see Unit.owner), and path is its directory in the repository. command is the terraform command,
	// which decides whether mock outputs are allowed.
	owner, path, command string
	// blocks are the unit's dependency blocks for this dependency. There are none if it is declared elsewhere: in a file that the unit
	// reads with read_terragrunt_config, or by another dependency.
	blocks []dependency
	// outputs is the result so far, and parts lists its substituted parts.
	outputs outputs
	parts   []part
	// unmerged is the result before addMocks.
	unmerged outputs
}

// A part is a substituted part of an output.
type part struct {
	kind            SubstituteKind
	output, pointer string
}

// applyChanges applies the planned changes of the dependency. An unknown part gets its old value, or else a mock value.
func (e *expectation) applyChanges(changes []config.OutputChange) {
	for _, change := range changes {
		value := change.After
		unknown := expression.Placeholders(change.After)
		for _, pointer := range unknown {
			kind, substitute := e.substitute(change.Name, pointer)
			value = value.WithAt(pointer, substitute)
			e.parts = append(e.parts, part{kind, change.Name, pointer})
		}
		var valueType *document.Node
		if len(unknown) == 0 && len(change.Type) > 0 {
			wrapped, _ := document.DecodeLenient("type.json", []byte(`{"type":`+string(change.Type)+`}`)) // inferred if it is invalid
			valueType = wrapped.Get("type")
		}
		e.outputs = e.outputs.with(change.Name, value, valueType)
	}
}

// substitute returns the value to use for an unknown part of an output: the old value, else a mock, else a placeholder.
func (e *expectation) substitute(output, pointer string) (SubstituteKind, *document.Node) {
	if old := partOf(e.outputs.value(output), pointer); old != nil {
		return Old, old
	}
	for _, d := range e.blocks {
		if mock := partOf(d.mocks(e.command).Get(output), pointer); mock != nil {
			return Mock, mock
		}
	}
	return Placeholder, placeholder()
}

func partOf(value *document.Node, pointer string) *document.Node {
	if found, err := value.At(pointer); err == nil && !found.IsNull() {
		return found
	}
	return nil
}

// addMocks adds the mock outputs that Terragrunt would use: all if there are no outputs, and otherwise those that its merge
// strategy adds.
func (e *expectation) addMocks() {
	deployed := !e.outputs.empty()
	for _, d := range e.blocks {
		if deployed && d.strategy() == noMerge {
			continue
		}
		for _, mock := range d.mocks(e.command).Fields() {
			if value := e.outputs.value(mock.Key); value == nil || d.strategy() == deepMerge {
				if merged := e.merge(mock.Key, "", value, mock.Value); !document.Equal(merged, value) {
					e.outputs = e.outputs.with(mock.Key, merged, nil)
				}
			}
		}
	}
}

// merge returns value with its missing parts taken from mock, and records those parts. value may be nil.
func (e *expectation) merge(output, pointer string, value, mock *document.Node) *document.Node {
	switch {
	case mock.IsNull():
	case value == nil:
		e.parts = append(e.parts, part{e.kindOfMerged(output), output, pointer})
		return mock
	case value.Kind == document.Map:
		for _, f := range mock.Fields() {
			if merged := e.merge(output, pointer+"/"+document.PointerToken(f.Key), value.Get(f.Key), f.Value); merged != nil {
				value = value.With(f.Key, merged)
			}
		}
	}
	return value
}

// kindOfMerged returns the kind of a mock that completes an output. The real value may have the missing part only if it is partly unknown.
func (e *expectation) kindOfMerged(output string) SubstituteKind {
	if slices.ContainsFunc(e.parts, func(p part) bool { return p.output == output && p.kind != Absent }) {
		return Mock
	}
	return Absent
}

// probes returns one probe for each kind of substitute.
func (e *expectation) probes() (probes []probe) {
	other := document.NewString(probeValue)
	if len(e.blocks) == 0 && e.outputs.empty() {
		// The dependency has no outputs, and its block is not visible here, so it may have mock outputs. Terragrunt stops using
		// those as soon as there is any output. A probe that adds one therefore reveals whether they matter.
		return []probe{{Substitute: Substitute{Dependency: e.path}, owner: e.owner, outputs: e.outputs.with(probeValue, other, nil)}}
	}
	for _, kind := range []SubstituteKind{Mock, Absent, Old, Placeholder} {
		p := probe{Substitute: Substitute{Dependency: e.path, Kind: kind}, owner: e.owner, outputs: e.outputs}
		for _, part := range e.parts {
			if part.kind != kind {
				continue
			}
			p.outputs = p.outputs.with(part.output, p.outputs.value(part.output).WithAt(part.pointer, other), nil)
			if !slices.Contains(p.Outputs, part.output) {
				p.Outputs = append(p.Outputs, part.output)
			}
		}
		if len(p.Outputs) > 0 {
			probes = append(probes, p)
		}
	}
	return probes
}
