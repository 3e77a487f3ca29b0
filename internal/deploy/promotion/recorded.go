package promotion

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Recorded gives an apply the promotion that the target's desired ref records, so that a Unit with fromPromotion
// resolves as it did when it was promoted, instead of waiting for the next promotion (docs/spec/f-promotion-git-action.md, section 3.4). It
// asks once per version of the Promotion document and only when a document reads from it.
type Recorded struct {
	wanted    bool
	blob      string
	promotion *desired.Promotion
}

// NewRecorded serves these documents.
func NewRecorded(documents []desired.Declaration) Recorded {
	return Recorded{wanted: slices.ContainsFunc(documents, desired.ReadsPromotion)}
}

// Load returns the promotion that the desired snapshot records, nil for none.
func (r *Recorded) Load(ctx context.Context, from Reader, target *gitstate.Snapshot) (*desired.Promotion, error) {
	if !r.wanted {
		return nil, nil
	}
	file, blob, err := File(target)
	if err != nil || file == "" {
		return nil, err
	}
	if blob == r.blob {
		return r.promotion, nil
	}
	data, err := target.ReadFile(file)
	if err != nil {
		return nil, err
	}
	recorded, err := resource.DecodePromotion(file, data)
	if err != nil {
		return nil, err
	}
	promotion, err := from.Open(ctx, recorded)
	if err != nil {
		return nil, fmt.Errorf("the promotion from environment %s: %w", recorded.Environment, err)
	}
	r.blob, r.promotion = blob, promotion
	return promotion, nil
}

// File finds the Promotion document of a desired snapshot; "" when there is none.
func File(s *gitstate.Snapshot) (file, blob string, err error) {
	blobs := map[string]string{}
	file, err = resource.Representation(resource.PromotionStem, func(path string) bool {
		for _, f := range s.Files(path) {
			if f.Path == path {
				blobs[path] = f.Blob
			}
		}
		return blobs[path] != ""
	})
	return file, blobs[file], err
}

// Open returns the source state of a recorded promotion (docs/spec/f-promotion-git-action.md, section 3.4). If its commits have left the
// source's branches, the promotion lapses: Units that read it wait with their values, and the others continue.
func (r Reader) Open(ctx context.Context, recorded *resource.Promotion) (*desired.Promotion, error) {
	promotion := &desired.Promotion{Environment: recorded.Environment}
	heads, err := r.Store.Remote.Fetch(ctx, recorded.DesiredRef, recorded.ObservedRef)
	if err != nil {
		return nil, err
	}
	for _, pinned := range []struct{ ref, revision string }{
		{recorded.DesiredRef, recorded.DesiredRevision}, {recorded.ObservedRef, recorded.ObservedRevision},
	} {
		if pinned.revision == "" {
			continue // the source had no observed state
		}
		head := heads[pinned.ref]
		if head == nil {
			promotion.Lapsed = fmt.Sprintf("the branch %s does not exist any more; promote %s again", pinned.ref, recorded.Environment)
			return promotion, nil
		}
		kept, err := r.Store.History.IsAncestor(ctx, pinned.revision, head.Revision())
		if err != nil {
			return nil, fmt.Errorf("look for the promoted commit on %s: %w", pinned.ref, err)
		}
		if !kept {
			promotion.Lapsed = fmt.Sprintf("the branch %s was rewritten and does not hold the promoted commit any more; promote %s again", pinned.ref, recorded.Environment)
			return promotion, nil
		}
	}
	snapshot, err := r.Store.SourceSnapshot(ctx, recorded.DesiredRevision)
	if err != nil {
		return nil, err
	}
	promotion.Tree, promotion.DesiredRef, promotion.DesiredRevision = snapshot, recorded.DesiredRef, recorded.DesiredRevision
	evidence := gitstate.EmptySnapshot()
	if recorded.ObservedRevision != "" {
		if evidence, err = r.Store.SourceSnapshot(ctx, recorded.ObservedRevision); err != nil {
			return nil, err
		}
	}
	promotion.Observed = observed.Plane{Ref: recorded.ObservedRef, Revision: recorded.ObservedRevision, Tree: evidence}
	return promotion, nil
}
