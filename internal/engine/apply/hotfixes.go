package apply

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
)

// recordHotfix adds a hotfix without promote: proven to the record of hotfixes in its candidate, so that guard.Guards.KeepsHotfixes can
// protect its files. The first deployment of an environment fixes nothing.
func (a *Applier) recordHotfix(ctx context.Context, view *environment.View, c *desired.Candidate) error {
	p := a.Builder.Promoting
	if p == nil || !p.Hotfix || p.Proven != nil || view.Desired.Revision() == "" {
		return nil
	}
	change := sourceenv.Change{Target: view, Candidate: c, Specification: a.Documents().Revision}
	hotfix := promotionrecord.Hotfix{Revision: change.Specification, Replaced: change.Replaced(ctx, a.Builder.Comparer())}
	if len(hotfix.Replaced) == 0 {
		return nil
	}
	earlier, _ := view.Promotions().Hotfixes() // a hotfix replaces an invalid record
	data, err := earlier.With(hotfix).Encode()
	if err != nil {
		return err
	}
	c.Put(promotionrecord.HotfixesPath, desired.File{Blob: document.BlobID(data), Content: data})
	return nil
}
