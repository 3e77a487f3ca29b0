package builder

import "github.com/gitopsctr/gitopsctr/internal/state/environment"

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
