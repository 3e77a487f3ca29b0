package desired

import (
	"cmp"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/parallel"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
)

// An expansion is one Stack with the Units of its template. Stacks are expanded concurrently.
type expansion struct {
	file          string // for messages
	asked         bool   // the request names it
	metadata      resource.Metadata
	template      *projectedTemplate
	spec          *document.Node
	contextDigest string // the digest of its projection context
	context       *decodedContext
	before        *document.Node // the current spec, nil for a new Stack
	current       *document.Node // the current spec of this Stack, or of the Stack that it is renamed from

	units      []stack.Unit
	authored   []expandedUnit // the authored form of each of units
	structural *document.Node
	err        error
}

// An expandedUnit is a Unit of a Stack in authored form.
type expandedUnit struct {
	node           *document.Node
	unit           *resource.AuthoredUnit
	readsPromotion bool
	err            error
}

// expandAll expands the Stacks that have no error yet.
func (p *projector) expandAll() {
	for _, e := range p.expansions {
		if e.err == nil {
			e.context, e.err = p.context(e.contextDigest)
		}
		if root := cmp.Or(p.roots.Stack(e.metadata.Name), p.roots.Stack(e.spec.Get("movedFrom").Str())); root != nil {
			e.current = root.Spec
		}
	}
	var mu sync.Mutex
	within := func(revision, of string) (bool, error) {
		mu.Lock()
		defer mu.Unlock()
		return p.Within(revision, of)
	}
	parallel.Each(len(p.expansions), func(i int) {
		if e := p.expansions[i]; e.err == nil {
			e.expand(within)
		}
	})
}

// expand computes the Stack's Units and its structural projection, and records any error in e. within reports whether one commit
// is in the history of another.
func (e *expansion) expand(within func(revision, of string) (bool, error)) {
	template := e.template
	expander := template.content.For(e.context.configuration, e.file, e.metadata.Name, e.spec)
	expander.Current = e.current
	expander.Revision = template.sourceContext.Get("revision").Str()
	expander.Within = func(own string) (bool, error) { return within(own, expander.Revision) }
	e.units, e.err = expander.Expand()
	if e.err != nil {
		return
	}
	e.structural = stack.Structural(stack.Identity{StackUID: e.metadata.UID, TemplateUID: template.metadata.UID,
		TemplateContentDigest: template.digest, ContextDigest: e.contextDigest}, e.units)
	e.authored = make([]expandedUnit, len(e.units))
	for i, u := range e.units {
		made := &e.authored[i]
		if made.unit, made.node, made.err = expander.Authored(u, e.units); made.err != nil {
			continue
		}
		made.readsPromotion = ReadsPromotion(Declaration{Unit: made.unit})
	}
}
