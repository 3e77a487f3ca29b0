package stack

import (
	"cmp"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// An Expansion holds the inputs for expanding a Stack into Units.
type Expansion struct {
	Template    *Template
	Environment *resource.Environment
	// Name and File identify the Stack. Parameters, Units (null: all) and Overrides are the fields of its spec.
	Name, File                   string
	Parameters, Units, Overrides *document.Node
	// Current is the spec of the Stack on the desired branch, or nil. A number that its Units already have stays a number, where a
	// new one would become the text that was written, such as "1.10". See resource.AsWritten.
	Current *document.Node
	// Revision is the source commit of the template, which each Unit's source gets unless it names its own. If it is "", sources
	// are left unchanged.
	Revision string
	// Within reports whether a revision is in the history of Revision. If it is nil, the check is skipped.
	Within func(revision string) (bool, error)
}

// For returns the expansion of the template for an authored or desired Stack.
func (t *Template) For(environment *resource.Environment, file, name string, spec *document.Node) Expansion {
	spec = RestoreSpellings(spec)
	return Expansion{Template: t, Environment: environment, Name: name, File: file, Current: spec,
		Parameters: spec.Get("parameters"), Units: spec.Get("units"), Overrides: spec.Get("overrides")}
}

// Expand returns a Stack's Units in template order, or all errors.
func (e Expansion) Expand() ([]Unit, error) {
	units, _, err := e.Check()
	return units, err
}

// Check is Expand with warnings about the Stack's parameters and overrides that have no effect.
func (e Expansion) Check() ([]Unit, []*document.Error, error) {
	errs := errorList{file: e.Template.File}
	warnings := errorList{file: e.File}
	values := e.values(&errs)
	selected := e.selection(&errs)
	e.checkOverrides(selected, &errs, &warnings)
	if !e.Template.Interpolate {
		warnings.all = append(warnings.all, UnexpandedInOverrides(e.File, e.Template.Name, e.Overrides)...)
	}
	var out []Unit
	for _, f := range e.Template.UnitTemplates.Fields() {
		at := "/spec/unitTemplates/" + document.PointerToken(f.Key)
		u := Unit{Name: f.Key, APIVersion: f.Value.Get("apiVersion").Str(), Kind: f.Value.Get("kind").Str(),
			DependsOn: f.Value.Get("dependsOn").Strs()}
		if _, installed := resource.UnitKindOf(u.Kind); u.APIVersion != resource.UnitAPI || !installed {
			errs.add(f.Value.Get("kind"), at+"/kind",
				fmt.Sprintf("this version has no Unit kind %s %s", u.APIVersion, u.Kind), cmp.Or(resource.ToolAdvice(u.Kind), "correct apiVersion and kind"))
			continue
		}
		if selected != nil && !selected[f.Key] {
			continue
		}
		for i, d := range u.DependsOn {
			if selected != nil && !selected[d] {
				errs.add(f.Value.Get("dependsOn").Items()[i], fmt.Sprintf("%s/dependsOn/%d", at, i),
					fmt.Sprintf("the Unit %q depends on %q, which %s does not select", f.Key, d, e.File),
					fmt.Sprintf("add %s to spec.units of the Stack", d))
			}
		}
		s := substitution{values: values, file: e.Template.File, spec: at + "/spec"}
		u.Spec = s.node(s.spec, f.Value.Get("spec"))
		u.origins = s.origins
		e.override(&u, values, &warnings)
		u.Spec = resource.AsWritten(u.Kind, u.Spec, e.Current.Path("structuralProjection", "units", u.Name, "spec"))
		if exceeded := document.CheckAuthoredLimits("", u.Spec); exceeded != nil {
			errs.add(f.Value, at, fmt.Sprintf("with the parameters of %s: %s", e.File, exceeded.Message), exceeded.Fix)
			continue
		}
		e.normalizeSource(&u, at, &errs)
		out = append(out, u)
	}
	if err := errs.err(); err != nil {
		return nil, nil, err
	}
	for _, u := range out {
		if n := remainingFromParameter(u.Spec); n != nil {
			errs.add(n, "/spec/unitTemplates/"+document.PointerToken(u.Name)+"/spec",
				"the value of a parameter holds a fromParameter expression, which nothing replaces", "write the value itself in the Stack")
		}
	}
	e.checkUsed(values, &warnings)
	return out, warnings.all, errs.err()
}

// checkUsed warns about each optional parameter that the Stack sets although no selected Unit uses it.
func (e Expansion) checkUsed(v *values, warnings *errorList) {
	for _, p := range e.Template.Parameters.Items() {
		name := p.Get("name").Str()
		if !e.Parameters.Has(name) || v.used[name] {
			continue
		}
		if p.Has("default") || e.Environment.Parameters().Has(name) {
			warnings.add(e.Parameters.Get(name), parameterPointer(name), fmt.Sprintf("no Unit of this Stack uses the parameter %q", name), "remove it")
		}
	}
}

// selection returns the names in spec.units, or nil for all.
func (e Expansion) selection(errs *errorList) map[string]bool {
	if e.Units.IsNull() {
		return nil
	}
	selected := map[string]bool{}
	for i, n := range e.Units.Items() {
		if !e.Template.UnitTemplates.Has(n.Str()) {
			errs.in(e.File, n, fmt.Sprintf("/spec/units/%d", i),
				fmt.Sprintf("StackTemplate %s has no Unit %q", e.Template.Name, n.Str()), "correct the name")
		}
		selected[n.Str()] = true
	}
	return selected
}

// normalizeSource sets a Unit's source.revision to the template's commit. If the Unit names its own revision, it checks instead
// that the revision is in the history of that commit.
func (e Expansion) normalizeSource(u *Unit, at string, errs *errorList) {
	source := u.Spec.Get("source")
	if e.Revision == "" || source == nil || source.Kind != document.Map {
		return
	}
	if path := source.Get("path"); path == nil || path.Kind != document.String {
		return
	}
	own := source.Get("revision")
	u.OwnRevision = !own.IsNull()
	switch {
	case own.IsNull():
		u.Spec = u.Spec.With("source", source.With("revision", document.NewString(e.Revision)))
		return
	case !resource.IsRevision(own.Str()):
		errs.add(own, at+"/spec/source/revision", "is not a full commit id: 40 lower-case hexadecimal digits", "write the commit's id")
		return
	case own.Str() == e.Revision || e.Within == nil:
		return
	}
	within, err := e.Within(own.Str())
	switch {
	case err != nil:
		errs.add(own, at+"/spec/source/revision", fmt.Sprintf("the commit %s cannot be read: %v", own.Str(), err), "")
	case !within:
		errs.add(own, at+"/spec/source/revision",
			fmt.Sprintf("the commit %s is not in the history of %s, the source commit of the template", own.Str(),
				e.Revision), "name an ancestor of that commit")
	}
}

// remainingFromParameter returns the first fromParameter expression in an expanded spec, or nil.
func remainingFromParameter(n *document.Node) *document.Node {
	for value := range n.Values() {
		if value.Has(string(expression.FromParameter)) {
			return value
		}
	}
	return nil
}

// Authored turns one of the Stack's Units into an authored Unit, as if a user had written it by hand, so that the rest of a build
// can treat both alike. all are the Stack's Units. It also returns the document that it decoded, which is the result of Concrete.
func (e Expansion) Authored(u Unit, all []Unit) (*resource.AuthoredUnit, *document.Node, error) {
	node := Concrete(e.Name, u, all)
	place := resource.AuthoredUnit{At: UnitTemplate(u.Name), Origins: u.origins}
	unit, err := resource.AuthoredUnitFromNode(e.Template.File, node)
	if err != nil {
		return nil, node, place.LocateErrors(err)
	}
	unit.At = place.At
	unit.Origins = place.Origins
	unit.Spec = expression.Localize(QualifyFallbacks(unit.Spec, e.Name, all), e.Environment.Name)
	unit.Spec = resource.LocalizeOutputs(u.Kind, unit.Spec, e.Environment.Name)
	return unit, node, nil
}

// An errorList collects the errors of a file.
type errorList struct {
	file string
	all  document.Errors
}

func (l *errorList) add(n *document.Node, pointer, message, fix string) {
	l.in(l.file, n, pointer, message, fix)
}

// in adds an error of another file.
func (l *errorList) in(file string, n *document.Node, pointer, message, fix string) {
	line, column := n.Position()
	l.all = append(l.all, &document.Error{File: file, Line: line, Column: column, Pointer: pointer, Message: message, Fix: fix})
}

func (l *errorList) err() error {
	if len(l.all) == 0 {
		return nil
	}
	return l.all
}
