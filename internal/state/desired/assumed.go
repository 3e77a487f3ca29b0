package desired

import (
	"errors"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// Assumed are values for what is not known yet, such as those that were recorded last. false means that there is none to assume.
type Assumed interface {
	Receipt(unit string) (expression.Evidence, bool)
	Artifact(ref *expression.Reference) (expression.Evidence, bool)
}

// assuming is a lookup in which assumed evidence takes the place of evidence that is not there. Evidence that is there wins.
type assuming struct {
	expression.Lookup
	assumed Assumed
}

// Receipt implements expression.Lookup.
func (a assuming) Receipt(unit string) (expression.Evidence, error) {
	e, err := a.Lookup.Receipt(unit)
	var missing *expression.Unavailable
	if !errors.As(err, &missing) {
		return e, err
	}
	if assumed, ok := a.assumed.Receipt(unit); ok {
		assumed.Planned = true // a pointer that leads nowhere in it waits
		return assumed, nil
	}
	return e, err
}

// Artifact implements expression.Lookup.
func (a assuming) Artifact(ref *expression.Reference) (expression.Evidence, error) {
	e, err := a.Lookup.Artifact(ref)
	var missing *expression.Unavailable
	if !errors.As(err, &missing) {
		return e, err
	}
	if assumed, ok := a.assumed.Artifact(ref); ok {
		return assumed, nil
	}
	return e, err
}

// assume tries to give a Unit that waits its document with assumed values. Where that comes to nothing, for want of a value or
// because one has a wrong type, the Unit goes on waiting, and its draft shows what its author wrote.
func (b *builder) assume(in *unitInput, lookup expression.Lookup) {
	attempt := *in
	attempt.waits, attempt.fallbacks = nil, nil
	if err := b.fill(&attempt, lookup); err == nil && len(attempt.waits) == 0 && attempt.refused == nil {
		attempt.assumed = in.waits
		*in = attempt
		return
	}
	for _, path := range b.candidate.owned[in.name] {
		b.candidate.drop(path)
	}
	delete(b.candidate.owned, in.name)
	values := map[string]*document.Node{}
	for _, template := range in.doc.Unit.Templates() {
		if value, err := expression.Draft(template.Pointer, in.name, template.Node, lookup); err == nil {
			values[template.Pointer] = value
		}
	}
	in.draft = in.doc.Unit.Substitute(values)
}
