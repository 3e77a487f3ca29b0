package desired

import (
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// CheckReferences validates a Unit's references against the producers that known returns. It returns nil for an unknown one, which
// is accepted. strict also reports the problems that apply treats as waits: self references, impossible artifact pointers, and errors in
// fallbacks.
func CheckReferences(u *resource.AuthoredUnit, known func(name string) *resource.AuthoredUnit, strict bool) error {
	c := referenceChecker{unit: u, known: known, strict: strict}
	if err := expression.Walk("", u.Spec, c.visit); err != nil {
		if e, ok := errors.AsType[*document.Error](err); ok {
			placed := *e
			placed.File = u.File
			err = &placed
		}
		c.errs = append(c.errs, err)
	}
	for _, d := range resource.Dependencies(u.Spec) {
		if d.Unit == u.Name {
			line, column := u.Spec.Locate("/" + d.Field)
			c.errs = append(c.errs, &document.Error{File: u.File, Line: line, Column: column, Pointer: "/spec/" + d.Field,
				Message: "a Unit cannot depend on itself", Fix: "remove " + u.Name})
		}
	}
	for _, use := range resource.OutputsRead(u.Kind, u.Spec) {
		c.output(outputReference(use))
	}
	return errors.Join(c.errs...)
}

// A referenceChecker collects the errors in the references of one Unit. Its fields are the arguments of CheckReferences.
type referenceChecker struct {
	unit   *resource.AuthoredUnit
	known  func(name string) *resource.AuthoredUnit
	strict bool
	errs   []error
}

// visit checks one reference. It returns only parse errors.
func (c *referenceChecker) visit(r *expression.Reference) error {
	switch r.Kind {
	case expression.FromParameter:
		c.report(r, "", "fromParameter is used outside a StackTemplate",
			"only StackTemplates have parameters; write the value, or use another reference")
	case expression.FromReceipt, expression.FromArtifact:
		c.producer(r)
	}
	if !c.strict || r.Fallback == nil {
		return nil
	}
	return expression.Walk(r.At, r.Fallback, c.visit)
}

// producer checks a fromReceipt or fromArtifact against the kind and spec of the Unit that it reads.
func (c *referenceChecker) producer(ref *expression.Reference) {
	gvk := resource.GVK{APIVersion: ref.APIVersion, Kind: ref.ArtifactKind}
	if ref.Kind == expression.FromArtifact && !resource.IsArtifact(gvk) {
		c.report(ref, "kind", fmt.Sprintf("%s is not a supported artifact type", gvk),
			"use ContainerImages or FrontendBundle of "+resource.ArtifactAPI)
		return
	}
	if c.strict && ref.Unit == c.unit.Name {
		c.report(ref, "", fmt.Sprintf("Unit %q reads its own evidence", ref.Unit), "name another Unit; a Unit cannot wait for itself")
		return
	}
	producer := c.known(ref.Unit)
	if producer == nil {
		return
	}
	kindName, spec := producer.Kind, producer.Spec
	kind, _ := resource.UnitKindOf(kindName)
	if !kind.Reconciles(spec) {
		c.report(ref, "unit", fmt.Sprintf("Unit %q is only published for external delivery: it never has a Receipt to read",
			ref.Unit), "give it an observer, or read another Unit")
		return
	}
	if ref.Kind == expression.FromArtifact && kind.Artifacts[ref.Name] != gvk {
		c.report(ref, "name", fmt.Sprintf("Unit %q (%s) makes no artifact %q of type %s", ref.Unit, kindName, ref.Name, gvk), artifactsOf(kind))
		return
	}
	if !c.strict && len(kind.Artifacts) > 0 {
		return // the producer may be changing its kind
	}
	if ref.Kind == expression.FromArtifact {
		c.pointer(ref, resource.CheckArtifactPointer(gvk, kindName, spec, ref.Pointer), "")
		return
	}
	fix := ""
	if len(kind.Artifacts) > 0 {
		fix = artifactsOf(kind) + ", to be read with fromArtifact"
	}
	err := resource.CheckResultPointer(kindName, spec, ref.Pointer)
	if output := "/outputs" + ref.Pointer; err != nil && resource.CheckResultPointer(kindName, spec, output) == nil {
		fix = wording.Suggestion(output)
	}
	if unobserved, ok := errors.AsType[*resource.UnobservedOutputError](err); ok {
		fix = fmt.Sprintf("correct the name, or add %q to observeOutputs in %s", unobserved.Output, producer.File)
		if kind.OutputsInState {
			fix = "if the output is sensitive, read it with fromOutput in secretEnv; otherwise " + fix
		}
	}
	c.pointer(ref, err, fix)
}

// output checks the producer of a fromOutput.
func (c *referenceChecker) output(r *expression.Reference) {
	switch producer := c.known(r.Unit); {
	case r.Unit == c.unit.Name:
		c.report(r, "unit", "a Unit cannot read its own output", "name another Unit")
	case producer != nil && resource.CheckResultPointer(producer.Kind, nil, "/outputs") != nil:
		c.report(r, "unit", fmt.Sprintf("Unit %q (%s) has no outputs", r.Unit, producer.Kind), "name a Terraform Unit")
	}
}

// pointer reports a pointer that can never resolve.
func (c *referenceChecker) pointer(r *expression.Reference, err error, fix string) {
	if err != nil {
		c.report(r, "pointer", fmt.Sprintf("%s can never be resolved: %s", r, err), fix)
	}
}

// report records an error at a field of the reference, or at the whole reference.
func (c *referenceChecker) report(r *expression.Reference, field, message, fix string) {
	e := &document.Error{File: c.unit.File, Pointer: "/spec" + r.At, Message: message, Fix: fix}
	below := "/" + string(r.Kind) + "/" + field
	if field == "" || r.Node.Path(string(r.Kind), field) == nil {
		below = ""
	}
	e.Pointer += below
	e.Line, e.Column = r.Node.Line, r.Node.Column
	if below != "" {
		e.Line, e.Column = r.Node.Locate(below)
	}
	c.errs = append(c.errs, e)
}

// artifactsOf returns a hint that names an artifact of a kind, or says that the kind makes none.
func artifactsOf(kind resource.UnitKind) string {
	for name, gvk := range kind.Artifacts {
		return fmt.Sprintf("it makes %q of type %s", name, gvk)
	}
	return "kind " + kind.Kind + " makes no artifacts"
}
