package desired

import (
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/parallel"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
)

// An expansion is one Stack with the Units of its template. Stacks are expanded concurrently.
type expansion struct {
	file     string // for messages
	asked    bool   // the request names it
	metadata resource.Metadata
	template *projectedTemplate
	spec     *document.Node
	context  string // the digest of its projection context

	units      []stack.Unit
	made       []expandedUnit // in the order of units
	structural *document.Node
	err        error
}

// An expandedUnit is a Unit of a Stack in authored form.
type expandedUnit struct {
	node           *document.Node
	unit           *resource.AuthoredUnit
	uid            string
	readsPromotion bool
	err            error
}

// expandAll expands the Stacks that have no error yet.
func (p *projector) expandAll() {
	var mu sync.Mutex
	within := func(revision, of string) (bool, error) {
		mu.Lock()
		defer mu.Unlock()
		return p.Within(revision, of)
	}
	parallel.Each(len(p.expansions), func(i int) {
		if e := p.expansions[i]; e.err == nil {
			e.expand(p.Environment, within)
		}
	})
}

func (e *expansion) expand(environment string, within func(revision, of string) (bool, error)) {
	t, revision := e.template, e.template.context.Get("revision").Str()
	e.units, e.err = stack.Expansion{Template: t.content, File: e.file, Parameters: e.spec.Get("parameters"),
		Units: e.spec.Get("units"), Revision: revision,
		Within: func(own string) (bool, error) { return within(own, revision) }}.Expand()
	if e.err != nil {
		return
	}
	e.structural = stack.Structural(stack.Identity{StackUID: e.metadata.UID, TemplateUID: t.metadata.UID,
		TemplateContentDigest: t.digest, ContextDigest: e.context}, e.units)
	e.made = make([]expandedUnit, len(e.units))
	for i, u := range e.units {
		made := &e.made[i]
		made.node = stack.Concrete(e.metadata.Name, u, e.units)
		if made.unit, made.err = resource.AuthoredUnitFromNode(t.content.File, made.node); made.err != nil {
			made.err = Below(stack.UnitTemplate(u.Name), made.err)
			continue
		}
		made.unit.Spec = expression.Localize(stack.QualifyFallbacks(made.unit.Spec, e.metadata.Name, e.units), environment)
		made.unit.Spec = resource.LocalizeOutputs(u.Kind, made.unit.Spec, environment)
		made.unit.At = stack.UnitTemplate(u.Name)
		made.uid = resource.OwnedUID(u.Name, e.metadata.Name, e.metadata.UID)
		made.readsPromotion = ReadsPromotion(Declaration{Unit: made.unit})
	}
}
