package desired

import (
	"fmt"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
)

// A decodedContext is a projection context (see stack.Context): the Environment and the promotion that a Stack is expanded with.
type decodedContext struct {
	configuration *resource.Environment
	environment   *document.Node // serves fromEnvironment
	recorded      *document.Node // the Promotion document, nil without one
	promotion     *Promotion     // opened on first use
}

// context returns the projection context with a digest, from the request or else from the desired branch.
func (p *projector) context(digest string) (*decodedContext, error) {
	if known := p.contexts[digest]; known != nil {
		return known, nil
	}
	file := stack.ContextPath(digest)
	var record []byte
	var err error
	requested := p.requestContexts()
	if i := slices.IndexFunc(requested, func(record *document.Node) bool { return record.Get("digest").Str() == digest }); i >= 0 {
		record, err = stack.EncodeContext(requested[i])
	} else {
		record, err = p.State.Desired.Tree.ReadFile(file)
	}
	if err != nil {
		return nil, fmt.Errorf("the projection context of a Stack: %w", err)
	}
	c, err := stack.DecodeContext(file, p.Environment, record)
	if err != nil {
		return nil, err
	}
	environment, err := resource.DecodeEnvironment(path.Join(p.Project.EnvironmentsPath, p.Environment, c.EnvironmentFile), c.EnvironmentBytes, p.Environment)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	p.contexts[digest] = &decodedContext{configuration: environment, environment: environment.ReferenceValue(), recorded: c.Promotion}
	return p.contexts[digest], nil
}

// requestContexts returns the projection contexts that the request's documents use.
func (p *projector) requestContexts() (records []*document.Node) {
	if p.Context != nil && len(p.Templates)+len(p.Stacks) > 0 {
		records = append(records, p.Context)
	}
	for _, s := range p.Stacks {
		if s.Context != nil {
			records = append(records, s.Context)
		}
	}
	return records
}

// contextOf returns the digest of the context of a Stack of the request.
func (p *projector) contextOf(s *StackInput) string {
	if s.Context != nil {
		return s.Context.Get("digest").Str()
	}
	return p.Context.Get("digest").Str()
}

// promotion opens the promotion of a context, or returns nil.
func (p *projector) promotion(c *decodedContext) (_ *Promotion, err error) {
	if c.promotion == nil && c.recorded != nil {
		c.promotion, err = p.Promotion(c.recorded)
	}
	return c.promotion, err
}
