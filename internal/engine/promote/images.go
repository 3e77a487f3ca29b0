package promote

import (
	"context"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// describeImages returns a note for each image that the promotion copies, and a warning for each one that a Unit may not take.
func (p *promotion) describeImages(ctx context.Context, view *environment.View) (notes, warnings []report.Note, _ error) {
	in, err := p.newIncoming(ctx, view)
	if err != nil {
		return nil, nil, gitstate.UnlessLost(ctx, err) // the build reports or replaces an invalid record
	}
	buildsImage := func(d *desired.Declaration) bool { return resource.BuildsImage(d.Kind(), d.Unit.Spec) }
	if !slices.ContainsFunc(slices.Collect(maps.Values(in.units)), buildsImage) {
		return nil, nil, nil
	}
	candidate, err := in.buildTrial(ctx)
	if err != nil {
		return nil, nil, ctx.Err() // the promotion's own build reports it
	}
	images, err := p.applier.Builder.PromotedImages(ctx, view, candidate)
	for _, image := range images {
		isHeld := view.Origins().Hold(image.Unit).Frozen() && !in.request.LiftHold
		switch {
		case in.units[image.Unit] == nil, p.applier.LeavesOut(image.Unit), isHeld:
		case image.Copied:
			notes = append(notes, report.Notef("BRINGS", "%s: %s", image.Unit, image.URI))
		default:
			warnings = append(warnings, ownImageWarning(image, p.envs.source.Environment))
		}
	}
	return notes, warnings, err
}

// ownImageWarning returns the warning for a Unit that builds although the source has an image from the same settings and files.
func ownImageWarning(image builder.PromotedImage, source string) report.Note {
	return report.Explain("`%s` does not get the image that `%s` ran, because its `prepare` or build secrets may read the variables of its own job",
		image.Unit, source).
		Advising("if they put none into the image, replace its `build` with `copy: {fromPromotion: {unit: %s, artifact: containers, pointer: /images/%s/uri}}`",
			image.Counterpart, document.PointerToken(image.Target)).
		Concerning(image.Unit).Note(report.LabelWarn)
}
