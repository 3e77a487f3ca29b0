package history

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// FirstPublications returns, by digest, the run in which a Unit first published each of its images. A later Receipt has the same image
// again after a rollback or an edit of its tags.
func (h *History) FirstPublications(ctx context.Context, unit string) (map[string]resource.RunStamp, error) {
	commits, err := h.changing(ctx, h.state.Observed, unit)
	if err != nil {
		return nil, err
	}
	runs := map[string]resource.RunStamp{}
	for _, at := range commits { // newest first, so the oldest run remains
		receipt, _ := environment.ReceiptIn(at, unit) // nil if it is invalid
		if receipt == nil {
			continue
		}
		for _, image := range observed.RegistryImages(observed.ArtifactsIn(at, receipt)) {
			runs[image.Digest()] = receipt.Run()
		}
	}
	return runs, nil
}
