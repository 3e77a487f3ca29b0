package stack

import (
	"errors"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// An Expansion is what the Units of a Stack are made from.
type Expansion struct {
	Template *Template
	// File is the Stack's document, Parameters and Units its spec.parameters and spec.units (null: all).
	File       string
	Parameters *document.Node
	Units      *document.Node
	// Revision is the commit of the template's source context, "" when it has none: then sources stay as they are.
	Revision string
	// Within tells whether a commit that a Unit template names itself is in the history of Revision; nil takes it for granted.
	Within func(revision string) (bool, error)
}

// Expand returns the declarations of a Stack's Units in the order of the template (chapter E, section 6). Faults come joined,
// each with its place in the template or in the Stack.
func (e Expansion) Expand() ([]Unit, error) {
	faults := faultList{file: e.Template.File}
	if err := e.Template.CheckValues(e.File, e.Parameters); err != nil {
		faults.addAll(err)
	}
	selected := e.selection(&faults)
	var out []Unit
	for _, f := range e.Template.UnitTemplates.Fields() {
		at := "/spec/unitTemplates/" + document.PointerToken(f.Key)
		u := Unit{Name: f.Key, APIVersion: f.Value.Get("apiVersion").Str(), Kind: f.Value.Get("kind").Str(),
			DependsOn: f.Value.Get("dependsOn").Strs()}
		if _, installed := resource.UnitKindOf(u.Kind); u.APIVersion != resource.UnitAPI || !installed {
			faults.add(f.Value.Get("kind"), at+"/kind",
				fmt.Sprintf("this version has no Unit kind %s %s", u.APIVersion, u.Kind), "correct apiVersion and kind")
			continue
		}
		if selected != nil && !selected[f.Key] {
			continue
		}
		for i, d := range u.DependsOn {
			if selected != nil && !selected[d] {
				faults.add(f.Value.Get("dependsOn").Items()[i], fmt.Sprintf("%s/dependsOn/%d", at, i),
					fmt.Sprintf("the Unit %q depends on %q, which %s does not select", f.Key, d, e.File),
					fmt.Sprintf("add %s to spec.units of the Stack", d))
			}
		}
		if exceeded := document.CheckAuthoredLimits("", shareParameters(f.Value.Get("spec"), e.Parameters)); exceeded != nil {
			faults.add(f.Value, at, fmt.Sprintf("with the parameters of %s: %s", e.File, exceeded.Message), exceeded.Fix)
			continue
		}
		u.Spec = replaceParameters(f.Value.Get("spec"), e.Parameters, func(n *document.Node, name string) {
			e.undeclared(&faults, f.Key, n, name)
		})
		e.normalizeSource(&u, at, &faults)
		out = append(out, u)
	}
	if err := faults.err(); err != nil {
		return nil, err
	}
	for _, u := range out {
		if n := leftParameter(u.Spec); n != nil {
			faults.add(n, "/spec/unitTemplates/"+document.PointerToken(u.Name)+"/spec",
				"the value of a parameter holds a fromParameter expression, which nothing replaces", "write the value itself in the Stack")
		}
	}
	return out, faults.err()
}

func (e Expansion) undeclared(faults *faultList, unit string, n *document.Node, name string) {
	if !e.Template.declares(name) {
		faults.add(n, UnitTemplate(unit)+"/spec",
			fmt.Sprintf("fromParameter names %q, which the template does not declare", name), "declare it in spec.parameters")
	}
}

func (t *Template) declares(name string) bool {
	return slices.ContainsFunc(t.Parameters.Items(), func(p *document.Node) bool { return p.Get("name").Str() == name })
}

// selection is what spec.units selects, nil for all.
func (e Expansion) selection(faults *faultList) map[string]bool {
	if e.Units.IsNull() {
		return nil
	}
	selected := map[string]bool{}
	for i, n := range e.Units.Items() {
		if !e.Template.UnitTemplates.Has(n.Str()) {
			faults.all = append(faults.all, &document.Error{File: e.File, Line: n.Line, Column: n.Column,
				Pointer: fmt.Sprintf("/spec/units/%d", i),
				Message: fmt.Sprintf("StackTemplate %s has no Unit %q", e.Template.Name, n.Str()), Fix: "correct the name"})
		}
		selected[n.Str()] = true
	}
	return selected
}

// normalizeSource writes the commit into a Unit's source (chapter E, 6.1).
func (e Expansion) normalizeSource(u *Unit, at string, faults *faultList) {
	source := u.Spec.Get("source")
	if e.Revision == "" || source == nil || source.Kind != document.Map || source.Get("path") == nil ||
		source.Get("path").Kind != document.String {
		return
	}
	own := source.Get("revision")
	switch {
	case own.IsNull():
		u.Spec = u.Spec.With("source", source.With("revision", document.NewString(e.Revision)))
		return
	case !resource.IsRevision(own.Str()):
		faults.add(own, at+"/spec/source/revision", "is not a full commit id: 40 lower-case hexadecimal digits", "write the commit's id")
		return
	case own.Str() == e.Revision || e.Within == nil:
		return
	}
	within, err := e.Within(own.Str())
	switch {
	case err != nil:
		faults.add(own, at+"/spec/source/revision", fmt.Sprintf("the commit %s cannot be looked at: %v", own.Str(), err), "")
	case !within:
		faults.add(own, at+"/spec/source/revision",
			fmt.Sprintf("the commit %s is not in the history of %s, the source commit of the template", own.Str(),
				e.Revision), "name an ancestor of that commit")
	}
}

func leftParameter(n *document.Node) *document.Node {
	var found *document.Node
	anywhere(n, func(n *document.Node) bool {
		if n.Has(string(expression.FromParameter)) {
			found = n
		}
		return found != nil
	})
	return found
}

// Concrete returns the authored document of one Unit of a Stack: the declared spec, in which references to the Stack's own
// Units have the qualified name (chapter E, 6.2). Names of others stay, and so does what fallbacks and parameter values say.
func Concrete(stack string, unit Unit, all []Unit) *document.Node {
	return document.NewMap(
		document.NewField("apiVersion", document.NewString(unit.APIVersion)),
		document.NewField("kind", document.NewString(unit.Kind)),
		document.NewField("metadata", document.NewMap(document.NewField("name", document.NewString(unit.Name)))),
		document.NewField("spec", qualify(qualifyDependencies(unit, stack, all), stack, all)))
}

// qualifyDependencies returns a Unit's spec with its siblings in spec.dependsOn qualified. Its own name is left for
// validation to refuse.
func qualifyDependencies(unit Unit, stack string, all []Unit) *document.Node {
	if !unit.Spec.Has("dependsOn") {
		return unit.Spec
	}
	return unit.Spec.With("dependsOn", unit.Spec.Get("dependsOn").Mapped(func(name *document.Node) *document.Node {
		if name.Str() == unit.Name || !slices.ContainsFunc(all, func(u Unit) bool { return u.Name == name.Str() }) {
			return name
		}
		qualified := *name
		qualified.Text = stack + "/" + name.Text
		return &qualified
	}))
}

// QualifyFallbacks also qualifies the references inside the dryFallback values of a concrete spec, and returns spec itself if there
// are none. The result is for resolving only: input hashes cover the form that Concrete returns.
func QualifyFallbacks(spec *document.Node, stack string, all []Unit) *document.Node {
	for _, kind := range qualifiedKinds {
		target := spec.Get(string(kind))
		if fallback := target.Get("dryFallback"); fallback != nil {
			if qualified := QualifyFallbacks(qualify(fallback, stack, all), stack, all); qualified != fallback {
				return spec.With(string(kind), target.With("dryFallback", qualified))
			}
			return spec
		}
	}
	return spec.Mapped(func(child *document.Node) *document.Node { return QualifyFallbacks(child, stack, all) })
}

var qualifiedKinds = []expression.Kind{expression.FromReceipt, expression.FromArtifact, expression.FromPromotion}

func qualify(n *document.Node, stack string, own []Unit) *document.Node {
	if n == nil {
		return nil
	}
	for _, kind := range qualifiedKinds {
		if target := n.Get(string(kind)); target != nil {
			if unit := target.Get("unit"); unit != nil && !target.Has("environment") &&
				slices.ContainsFunc(own, func(u Unit) bool { return u.Name == unit.Str() }) {
				renamed := *unit
				renamed.Text = stack + "/" + unit.Text
				return n.With(string(kind), target.With("unit", &renamed))
			}
			return n
		}
	}
	return n.Mapped(func(child *document.Node) *document.Node { return qualify(child, stack, own) })
}

// A faultList collects faults of a template.
type faultList struct {
	file string
	all  document.Errors
}

func (l *faultList) add(n *document.Node, pointer, message, fix string) {
	e := &document.Error{File: l.file, Pointer: pointer, Message: message, Fix: fix}
	if n != nil {
		e.Line, e.Column = n.Line, n.Column
	}
	l.all = append(l.all, e)
}

func (l *faultList) addAll(err error) {
	var several document.Errors
	if errors.As(err, &several) {
		l.all = append(l.all, several...)
	}
}

func (l *faultList) err() error {
	if len(l.all) == 0 {
		return nil
	}
	return l.all
}
