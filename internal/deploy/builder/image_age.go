package builder

import (
	"context"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// ImageAges keeps the results of isBuiltLater for all Builders of a command, because each result takes the histories of several environments.
// It is safe for concurrent use.
type ImageAges struct {
	isLater sync.Map // from imagePair to bool
}

// An imagePair identifies the image of a Unit and an offered one, each with the observed commit that has it.
type imagePair struct {
	unit, digest, commit              string
	counterpart, offered, offerCommit string
}

// isBuiltLater reports whether an offered image was built after the one that a Unit has in a state, or whether the Unit has none.
//
// An image has no date of its own, because builds are reproducible. It was built when any environment first published it, so the
// search follows the promotions upstream. Times have whole seconds, and the offer wins a tie.
func (b *Builder) isBuiltLater(ctx context.Context, offer *imageOffer, state *observed.State, u *observed.Unit) (bool, error) {
	receipt, _ := state.LastReceipt(u.Name)                   // the Unit's status reports an invalid one
	own := resource.ImageDigest(resource.TestedImage(u.Spec)) // a local cluster records no digest
	if images := lastImages(state, u.Name); len(images) > 0 {
		own = images[0].Digest()
	}
	if receipt == nil || own == offer.image.Digest() {
		return receipt == nil, nil
	}
	pair := imagePair{u.Name, own, state.Observed.Revision, offer.counterpart.Name, offer.image.Digest(), offer.source.Observed.Revision}
	if known, ok := b.reader.ImageAges.isLater.Load(pair); ok {
		isLater, _ := known.(bool)
		return isLater, nil
	}
	built := buildTimes{own: receipt.Run()}
	if err := b.addPublications(ctx, built, state, u.Name); err != nil {
		return false, err
	}
	if err := b.addUpstreamPublications(ctx, built, offer); err != nil {
		return false, err
	}
	isLater := !built[own].After(built[offer.image.Digest()])
	b.reader.ImageAges.isLater.Store(pair, isLater)
	return isLater, nil
}

// addUpstreamPublications adds the images that the counterpart of an offer has published, and those of its own counterparts upstream.
func (b *Builder) addUpstreamPublications(ctx context.Context, built buildTimes, offer *imageOffer) (err error) {
	var searched []string
	for offer != nil && !slices.Contains(searched, offer.environment) {
		searched = append(searched, offer.environment)
		if err := b.addPublications(ctx, built, offer.source, offer.counterpart.Name); err != nil {
			return err
		}
		if offer, err = b.upstreamOf(ctx, offer.environment, offer.source, offer.counterpart); err != nil {
			return err
		}
	}
	return nil
}

// upstreamOf returns the counterpart that a Unit of another environment has in the source of its own promotion, without its image, or nil.
func (b *Builder) upstreamOf(ctx context.Context, environment string, state *observed.State, u *observed.Unit) (*imageOffer, error) {
	_, at, err := b.trace(ctx, environment, state)
	if err != nil {
		return nil, err
	}
	from, err := b.openValid(ctx, at.PromotionOf(u.Name))
	if from == nil {
		return nil, err
	}
	source, err := from.State()
	if err != nil {
		return nil, err
	}
	found := imageCounterparts(source, u.Name, u.Kind, u.Spec)
	if len(found) == 0 {
		return nil, nil
	}
	return &imageOffer{environment: from.Environment, source: source, counterpart: found[0]}, nil
}

// buildTimes has the earliest known publication of each image, by digest.
type buildTimes map[string]resource.RunStamp

// addPublications adds the images that a Unit has published up to a state, also under its former names.
func (b *Builder) addPublications(ctx context.Context, built buildTimes, state *observed.State, unit string) error {
	past := b.cache.histories[state.Observed.Revision]
	if past == nil {
		past = history.New(b.reader.Store, state, nil)
		b.cache.histories[state.Observed.Revision] = past
	}
	for _, name := range append([]string{unit}, state.FormerNames(unit)...) {
		runs, err := past.FirstPublications(ctx, name)
		if err != nil {
			return err
		}
		for digest, run := range runs {
			if earliest, known := built[digest]; !known || earliest.After(run) {
				built[digest] = run
			}
		}
	}
	return nil
}
