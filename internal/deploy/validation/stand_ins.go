package validation

import (
	"iter"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
)

// A StandIn is a part of a spec that is meant to bring a value, but would itself be deployed: an expression of GitHub Actions, that of a
// template in a direct Unit, an output in the syntax of Terraform, or a secret source in a field that takes none. validate warns about each,
// and the builder refuses a new one.
type StandIn struct {
	// Pointer locates Value, the string or the mapping, below spec.
	Pointer string
	Value   *document.Node
	// Expression is the part of Value that stands for the value.
	Expression string
	// OfWorkflow is set for an expression of GitHub Actions. Expression is then its property, such as github.sha.
	OfWorkflow   bool
	Message, Fix string
}

// StandIns returns the stand-ins in the spec of a Unit. name is its qualified name, and isUnit reports whether its environment has a Unit.
func StandIns(name, kind string, spec *document.Node, isUnit func(name string) bool) (found []StandIn) {
	for pointer, value := range placeholderStrings(spec) {
		for _, property := range stack.WorkflowProperties(value.Str()) {
			message, fix := stack.WorkflowProblem(property)
			found = append(found, StandIn{Pointer: pointer, Value: value, Expression: property, OfWorkflow: true, Message: message, Fix: fix})
		}
		if resource.StackOf(name) != "" {
			continue
		}
		for _, variable := range stack.TemplateVariables(value.Str()) {
			message, fix := stack.DirectUnitProblem(variable)
			found = append(found, StandIn{Pointer: pointer, Value: value, Expression: variable, Message: message, Fix: fix})
		}
	}
	for _, i := range interpolationsIn(spec) {
		if i.saysOutput && i.producerOf(name, isUnit) != "" {
			found = append(found, i.StandIn)
		}
	}
	for _, misplaced := range driver.MisplacedSecrets(kind, spec) {
		value, _ := spec.At(misplaced.Pointer) // it was just found
		found = append(found, StandIn{Pointer: misplaced.Pointer, Value: value, Expression: value.TextOrJSON(),
			Message: misplaced.Detail, Fix: misplaced.Fix})
	}
	return slices.DeleteFunc(found, func(s StandIn) bool { return strings.Contains(s.Pointer+"/", "/dryFallback/") }) // only plans use it
}

// Repeats reports whether an authored stand-in is the same as a desired one: it has the same value, or the same expression in the same field.
// The text around the expression may thus be edited, and may be the format of a reference that fills that field.
func (s StandIn) Repeats(desired StandIn) bool {
	sameField := strings.HasPrefix(s.Pointer+"/", desired.Pointer+"/")
	return s.Expression == desired.Expression && (sameField || document.Equal(s.Value, desired.Value))
}

// placeholderStrings yields the strings of a spec that contain "${", with their JSON Pointers.
func placeholderStrings(spec *document.Node) iter.Seq2[string, *document.Node] {
	return func(yield func(string, *document.Node) bool) {
		for _, pointer := range spec.Find(func(n *document.Node) bool { return strings.Contains(n.Str(), "${") }) {
			value, _ := spec.At(pointer) // it was just found
			if !yield(pointer, value) {
				return
			}
		}
	}
}
