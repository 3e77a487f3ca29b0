package builder

import (
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/deploy/validation"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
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

// mayBePromoted returns the value of desired.Input.MayBePromoted. It is nil unless the build previews documents that only a later promotion
// releases. Their fromPromotion reads the last promotion instead, which lacks the Units that are new in the source. A name that no document
// of the source defines remains an error.
func (e Expansion) mayBePromoted(view *environment.View) func(environment, unit string) bool {
	b := e.builder
	isPreview := b.Promoting == nil && (b.Request.Dry || b.Request.NextPromotion)
	if !isPreview || e.Documents.FromDesiredState || e.Documents.origin == nil {
		return nil
	}
	if policy, err := view.Rules.Policy(); err != nil || !policy.ByPromotion() {
		return nil
	}
	definitions := e.LazyDefinitions()
	return func(source, unit string) bool {
		all, err := definitions() // the review of the documents reports this error
		return err == nil && all.MayDefine(source+":"+unit)
	}
}
