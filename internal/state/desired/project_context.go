package desired

import (
	"fmt"
	"path"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
)

// A boundContext is the configuration that Stacks are bound to.
type boundContext struct {
	configuration *resource.Environment
	environment   *document.Node // serves fromEnvironment
	recorded      *document.Node // the Promotion document, nil without one
	promotion     *Promotion     // opened on first use
}

// context reads the record of a digest.
func (p *projector) context(digest string) (*boundContext, error) {
	if known := p.contexts[digest]; known != nil {
		return known, nil
	}
	file, record := stack.ContextPath(digest), []byte(nil)
	var err error
	if p.Context != nil && p.Context.Get("digest").Str() == digest {
		record, err = stack.EncodeContext(p.Context)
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
	p.contexts[digest] = &boundContext{configuration: environment, environment: environment.ReferenceValue(), recorded: c.Promotion}
	return p.contexts[digest], nil
}

// promotion opens the promotion of a context, or returns nil.
func (p *projector) promotion(c *boundContext) (_ *Promotion, err error) {
	if c.promotion == nil && c.recorded != nil {
		c.promotion, err = p.Promotion(c.recorded)
	}
	return c.promotion, err
}
