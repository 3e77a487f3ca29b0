package builder

import (
	"context"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// An imageOffer is the image of a Unit's counterpart, which has the same build settings and files.
type imageOffer struct {
	environment string
	source      *observed.State
	counterpart *observed.Unit
	image       observed.RegistryImage
}

// offerIn returns the offer that one state of the source environment has for a Unit, or nil.
func (b *Builder) offerIn(ctx context.Context, environment string, source *observed.State, u inputs.Unit) (*imageOffer, error) {
	for _, theirs := range imageCounterparts(source, u.Name, u.Kind, u.Spec) {
		receipt, _ := source.Receipt(theirs.Name) // the proof of the promotion reports an invalid one
		images := lastImages(source, theirs.Name)
		if len(images) == 0 || receipt == nil || !receipt.Current(theirs.Blob) {
			continue
		}
		build, err := b.buildOf(ctx, environment, source, theirs)
		if err != nil {
			return nil, err
		}
		if build != nil && b.isSameBuild(ctx, u, *build) {
			return &imageOffer{environment: environment, source: source, counterpart: theirs, image: nearestImage(images, u.Spec)}, nil
		}
	}
	return nil, nil
}

// imageCounterparts returns the counterparts of an image. Only those of Terragrunt Units would depend on their files.
func imageCounterparts(source *observed.State, name, kind string, spec *document.Node) []*observed.Unit {
	return observed.CounterpartFinder{}.Counterparts(source, observed.CounterpartKeyOf(name, kind, spec))
}

// lastImages returns the images of a Unit's last Receipt.
func lastImages(state *observed.State, unit string) []observed.RegistryImage {
	artifacts, _ := observed.ArtifactsOf(state).Last(unit) // the Unit's status reports an unreadable one
	return observed.RegistryImages(artifacts)
}

// nearestImage returns the image that is in one of the repositories of a spec, or else the first.
func nearestImage(images []observed.RegistryImage, spec *document.Node) observed.RegistryImage {
	repositories := spec.Path("publish", "targets").Texts()
	isShared := func(image observed.RegistryImage) bool {
		repository, _, _ := strings.Cut(image.URI, "@")
		return slices.Contains(repositories, repository)
	}
	return images[max(slices.IndexFunc(images, isShared), 0)]
}

// buildOf returns the settings and the commit from which the image of a Unit was built, or nil if they are unknown. For a Unit with
// spec.copy, they are those of the Unit that it copies from.
func (b *Builder) buildOf(ctx context.Context, environment string, state *observed.State, u *observed.Unit) (*inputs.Unit, error) {
	if resource.BuildsImage(u.Kind, u.Spec) {
		return new(inputs.OfDesired(environment, u.Unit)), nil
	}
	tracer, at, err := b.trace(ctx, environment, state)
	if err != nil {
		return nil, err
	}
	builds, err := tracer.BuildsOf(ctx, at, desired.PromotedRead{Unit: u.Name, Artifact: "containers"})
	if err != nil || len(builds) != 1 || !resource.BuildsImage(builds[0].Inputs.Kind, builds[0].Inputs.Spec) {
		return nil, err
	}
	return &builds[0].Inputs, nil
}

// trace returns a Tracer, and a state of another environment as its starting point.
func (b *Builder) trace(ctx context.Context, environment string, state *observed.State) (*sourceenv.Tracer, *sourceenv.EnvironmentState, error) {
	commit, err := b.reader.Store.SourceSnapshot(ctx, state.Desired.Revision)
	if err != nil {
		return nil, nil, err
	}
	tracer := b.reader.promotions().NewTracer()
	at, err := tracer.At(environment, commit)
	return tracer, at, err
}

// isSameBuild reports whether two Units have the same build settings, and the inputs of both are equal at their commits.
func (b *Builder) isSameBuild(ctx context.Context, ours, theirs inputs.Unit) bool {
	from, to := theirs.Source.Revision, ours.Source.Revision
	return resource.SameBuildSettings(ours.Spec, theirs.Spec) && b.files.Same(ctx, ours, from, to) && b.files.Same(ctx, theirs, from, to)
}

// readsJobVariables reports whether the image of a Unit may depend on the job that builds it. It is true in doubt.
func (b *Builder) readsJobVariables(ctx context.Context, u inputs.Unit) bool {
	tree, err := b.reader.Analyzer.Index(ctx, u.Source.Revision)
	if err != nil {
		return true
	}
	subject := driver.Subject{Environment: u.Environment, Run: u.Environment, Spec: u.Spec, Tree: tree.FileSystem()}
	return b.reader.Drivers.Analyze(u.Kind, subject).ReadsJobVariables
}

// isBuiltLater reports whether an offered image was built after the one that a Unit has in a state, or whether the Unit has none.
//
// An image has no date of its own, because builds are reproducible. It was built when any environment first published it, so the
// search follows the promotions upstream. Times have whole seconds, and the offer wins a tie.
func (b *Builder) isBuiltLater(ctx context.Context, offer *imageOffer, state *observed.State, unit string) (bool, error) {
	own := lastImages(state, unit)
	if len(own) == 0 {
		return true, nil
	}
	if own[0].Digest() == offer.image.Digest() {
		return false, nil
	}
	built := buildTimes{}
	if err := b.addPublications(ctx, built, state, unit); err != nil {
		return false, err
	}
	var searched []string
	for environment, source, theirs := offer.environment, offer.source, offer.counterpart; !slices.Contains(searched, environment); {
		searched = append(searched, environment)
		if err := b.addPublications(ctx, built, source, theirs.Name); err != nil {
			return false, err
		}
		upstream, err := b.upstreamOf(ctx, environment, source, theirs)
		if err != nil {
			return false, err
		}
		if upstream != nil {
			environment, source, theirs = upstream.environment, upstream.source, upstream.counterpart
		}
	}
	return !built[own[0].Digest()].After(built[offer.image.Digest()]), nil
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
	for _, name := range append([]string{unit}, state.Predecessors(unit)...) {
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
