package helm

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/transcript"
)

// A preview is an intent with the objects that it deploys, and with its effects on the cluster.
type preview struct {
	intent
	// release is the state that the objects were compared with. In a plan without a cluster, its history is made up.
	release *liveRelease
	// rendering is nil if the objects are unknown. The remaining fields are then empty too.
	rendering *rendering
	writer    *writer
	comparison
	// awaitingHooks are the writes that the server refuses now, and may accept once the pre hooks have run.
	awaitingHooks []effect
}

// withEffects returns a copy of the preview that has other effects.
func (p *preview) withEffects(effects []effect) *preview {
	other := *p
	other.effects = effects
	return &other
}

// declared returns the objects that the release has after the step, without hooks. They are unknown if the chart was not rendered.
func (p *preview) declared() (keys []manifest.Key) {
	if p.rendering == nil {
		return nil
	}
	for _, obj := range p.rendering.objects {
		keys = append(keys, obj.Key())
	}
	return keys
}

// rawChanges returns the change of each effect, with its secrets.
func (p *preview) rawChanges() (changes []diff.Change) {
	for _, e := range p.effects {
		changes = append(changes, e.Change)
	}
	return changes
}

// idle reports whether there is nothing for Helm to do.
func (p *preview) idle() bool { return p.step == restore && len(p.effects) == 0 }

// A previewer finds the objects of an intent and compares them with the release. It only reads and sends dry runs.
type previewer struct {
	renderer  *renderer
	passwords passwordKeeper
	patches   patchChecker
	comparer  stepComparer
	out       *transcript.Transcript
}

// newPreviewer returns the previewer of the release that a renderer renders. planning is set in a plan.
func newPreviewer(rd *renderer, l *loader, u driver.Unit, planning bool) previewer {
	s := rd.liveRelease
	render := func(ctx context.Context, in intent) (_ *rendering, err error) {
		if in.chart == nil {
			if in.chart, err = l.fetchChart(ctx, s.history); err != nil {
				return nil, err
			}
		}
		return renderTarget(ctx, s, in)
	}
	return previewer{renderer: rd, out: rd.out, passwords: passwordKeeper{liveRelease: s, render: render},
		patches:  patchChecker{liveRelease: s, unit: u, loader: l, planning: planning},
		comparer: stepComparer{liveRelease: s, unit: u, out: rd.out, planning: planning}}
}

// preview returns the preview of an intent. With an error it returns the part that is known, which a plan may still use.
func (v previewer) preview(ctx context.Context, in intent) (*preview, error) {
	r, err := v.findObjects(ctx, in)
	if err != nil {
		return &preview{intent: in, release: v.renderer.liveRelease, rendering: r}, err
	}
	return v.compare(ctx, in, r)
}

// findObjects returns the objects of an intent, from its chart or its stored revision.
func (v previewer) findObjects(ctx context.Context, in intent) (*rendering, error) {
	if in.target == nil {
		return v.renderer.render(ctx, in.step, in.chart, in.values)
	}
	r, warnings, err := v.passwords.readTarget(ctx, in)
	v.out.WarnEach(warnings...)
	return r, err
}

// compare is preview for an intent whose objects are known. It first checks that the patches have matched some of them.
func (v previewer) compare(ctx context.Context, in intent, r *rendering) (*preview, error) {
	warnings, err := v.patches.check(ctx, in.inputs, r.unmatched)
	if err != nil {
		return &preview{intent: in, release: v.renderer.liveRelease, rendering: r}, err
	}
	v.out.WarnAll(warnings...)
	return v.comparer.compare(ctx, in, r)
}
