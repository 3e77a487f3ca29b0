package builder

import (
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
)

// Definitions returns the Definitions of the commit or worktree that some documents were read from.
func (b *Builder) Definitions(docs *Documents) (validation.Definitions, error) {
	if err := docs.openTree(); err != nil {
		return validation.Definitions{}, err
	}
	return validation.NewDefinitions(Expansion{Documents: docs, builder: b}.deployment()), nil
}

// LazyDefinitions returns a function that reads the Definitions of the documents when it is first called.
func (e Expansion) LazyDefinitions() func() (validation.Definitions, error) {
	return sync.OnceValues(func() (validation.Definitions, error) { return e.builder.Definitions(e.Documents) })
}

// documentFinder returns the function for desired.Input.HasDocument. It reads the other documents of the commit only when it is called,
// and only for a request that selects a part of them.
func (e Expansion) documentFinder() func(unit string) bool {
	docs := e.Documents
	hasAll := e.builder.Request.Authored && !docs.partial
	if hasAll || docs.FromDesiredState || docs.origin == nil {
		return func(string) bool { return false }
	}
	definitions := e.LazyDefinitions()
	answers := map[string]bool{}
	return func(unit string) bool {
		if _, known := answers[unit]; !known {
			all, err := definitions() // the review of the documents reports this error
			answers[unit] = err == nil && all.Defines(unit)
		}
		return answers[unit]
	}
}
