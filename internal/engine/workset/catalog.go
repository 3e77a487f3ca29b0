package workset

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A Catalog has the services that an operation can select by name. It needs only the names of Stacks, so it expands no template.
type Catalog struct {
	view   *environment.View
	direct selection.Map
	stacks map[string]bool
}

// NewCatalog returns an empty Catalog under the policy of a view.
func NewCatalog(view *environment.View) *Catalog {
	return &Catalog{view: view, direct: selection.Map{}, stacks: map[string]bool{}}
}

// DesiredCatalog returns the Catalog of the desired Units.
func DesiredCatalog(view *environment.View) *Catalog {
	c := NewCatalog(view)
	for _, name := range view.State.Names() {
		c.add(name, selection.Desired(view.State, name))
	}
	return c
}

// LiveCatalog is DesiredCatalog without the direct Units that are being deleted.
func LiveCatalog(view *environment.View) *Catalog {
	c := DesiredCatalog(view)
	maps.DeleteFunc(c.direct, func(name string, _ selection.Unit) bool { return view.State.Unit(name).Metadata.Deletion != nil })
	return c
}

// PublishedCatalog is DesiredCatalog with the Units that wait for their first desired document. Only the checkout says what those read.
func PublishedCatalog(view *environment.View) *Catalog {
	c := DesiredCatalog(view)
	edges := newUnits(view)
	for _, name := range view.State.Blocks.Units() {
		c.add(name, edges[name])
	}
	return c
}

// CheckoutCatalog is DesiredCatalog with the Units and Stacks that only the checkout has.
func CheckoutCatalog(view *environment.View) *Catalog {
	c := DesiredCatalog(view)
	maps.Copy(c.direct, newUnits(view))
	for _, s := range authored.Stacks(view.Tree, authored.StacksOf(view.Project.EnvironmentsPath, view.Environment)) {
		c.stacks[s.Name] = true
	}
	return c
}

// newUnits returns the direct Units of the checkout that are not desired. It skips invalid documents, which must not prevent a hold.
func newUnits(view *environment.View) selection.Map {
	units := selection.Map{}
	for name, u := range authored.Units(view.Tree, authored.UnitsOf(view.Project.EnvironmentsPath, view.Environment)) {
		if view.State.Unit(name) == nil {
			u.Spec = expression.Localize(u.Spec, view.Environment)
			units[name] = selection.Authored(u)
		}
	}
	return units
}

// Scope returns the environment of the Catalog.
func (c *Catalog) Scope() *environment.Scope { return c.view.Scope }

// AddDocuments adds the Units and Stacks of a request. A renamed Unit keeps only its new name.
func (c *Catalog) AddDocuments(documents *builder.Documents) {
	for name := range documents.Given {
		c.add(name, documents.Edges[name])
	}
	for _, d := range documents.Units {
		if d.Unit != nil && !documents.Given[d.Unit.MovedFrom()] {
			delete(c.direct, d.Unit.MovedFrom())
		}
	}
	for _, s := range documents.Stacks {
		c.stacks[s.Name] = true
	}
}

func (c *Catalog) add(unit string, edges selection.Unit) {
	if stack := resource.StackOf(unit); stack != "" {
		c.stacks[stack] = true
		return
	}
	c.direct[unit] = c.direct[unit].Merge(edges)
}

// MarkOtherConsumers notes the direct Units that Stacks or other environments read, which are no application's own images or tests. The
// Catalog lacks those consumers, so it takes them from the desired branches.
func (c *Catalog) MarkOtherConsumers(ctx context.Context) error {
	graph := c.graph()
	inStack := func(unit string) bool { return resource.StackOf(unit) != "" }
	var read []string
	for _, name := range c.direct.Names() {
		if slices.ContainsFunc(c.view.State.Consumers(name), inStack) {
			read = append(read, name)
			continue
		}
		if c.view.State.Unit(name) == nil || graph.ServiceOf(name).Name == name { // other consumers would change nothing
			continue
		}
		external, err := c.view.HasExternalConsumers(ctx, name)
		if err != nil {
			return err
		}
		if external {
			read = append(read, name)
		}
	}
	for _, name := range read {
		u := c.direct[name]
		u.ReadElsewhere = true
		c.direct[name] = u
	}
	return nil
}

// ServiceGraph returns the Graph of the desired Units with the same services that --service selects. Unlike selection.OfState, it may read
// other environments, and so knows that an image which they use is a service of its own. Advice that selects a service needs it.
func ServiceGraph(ctx context.Context, view *environment.View) (*selection.Graph, error) {
	c := DesiredCatalog(view)
	if err := c.MarkOtherConsumers(ctx); err != nil {
		return nil, err
	}
	units := selection.Map{}
	for _, name := range view.State.Names() {
		units[name] = selection.Desired(view.State, name)
	}
	maps.Copy(units, c.direct)
	return selection.New(units, view.State.ServiceUnits), nil
}

func (c *Catalog) graph() *selection.Graph {
	return selection.New(c.direct, c.view.State.ServiceUnits)
}
