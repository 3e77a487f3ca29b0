package operation

import (
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// An EffectID identifies an effect of a dry run. A job that has waited for its approver compares the IDs that it would have now with those
// of its preview.
type EffectID struct {
	Unit string
	// Routine is set for an effect that needs no preview, because it changes no files, settings or holds.
	Routine bool
	// digest covers the action, the Unit and the facts. open lacks the facts.
	digest, open string
}

// NewEffectID identifies an action on a Unit. facts tell it apart from the same action with another result. A preview that cannot know
// the result gives none, and so allows any.
func NewEffectID(action report.EffectAction, unit string, facts ...string) EffectID {
	subject := []string{string(action), unit}
	return EffectID{Unit: unit, digest: shortDigest(slices.Concat(subject, facts)...), open: shortDigest(subject...)}
}

// AsRoutine returns the ID with a value for Routine.
func (id EffectID) AsRoutine(routine bool) EffectID {
	id.Routine = routine
	return id
}

func shortDigest(facts ...string) string {
	return document.SHA256Hex([]byte(strings.Join(facts, "\x00")))[:12]
}

// ChangeID identifies the publication of another version of a Unit. ignored are the references whose values do not count.
func ChangeID(unit string, from, to history.Version, ignored references.Record) EffectID {
	before, after := from.Digest(ignored), to.Digest(ignored)
	return NewEffectID(report.EffectDeploy, unit, before, after).AsRoutine(before == after)
}

// DesiredID identifies an action on a Unit as a view desires it, such as its teardown.
func DesiredID(view *environment.View, action report.EffectAction, unit string) EffectID {
	if action.Destroys() { // a teardown is the same effect, whichever run finishes it
		action = report.EffectTearDown
	}
	u := view.State.Unit(unit)
	if u == nil {
		return NewEffectID(action, unit, "no document")
	}
	version := history.Version{Kind: u.Kind, Source: u.Source(), Spec: u.Spec}
	return NewEffectID(action, unit, "desired", u.Metadata.UID, version.Digest(view.Origins().Recorded(u)))
}

// DesiredIDs returns the DesiredID of each effect that does something. e may be nil.
func DesiredIDs(view *environment.View, e *report.Effects) (ids []EffectID) {
	if e == nil {
		return nil
	}
	for _, effect := range e.Units {
		if effect.Action != report.EffectNone && effect.Action != report.EffectFail {
			ids = append(ids, DesiredID(view, effect.Action, effect.Unit))
		}
	}
	return ids
}

// PreviewedEffects has the digests of the effects that a preview showed. The nil value allows every effect.
type PreviewedEffects map[string]bool

// NewPreviewed returns the digests of some effects. It has one more, so that a preview without effects differs from no preview.
func NewPreviewed(ids []EffectID) PreviewedEffects {
	p := PreviewedEffects{shortDigest(): true}
	for _, id := range ids {
		p[id.digest] = true
	}
	return p
}

// ParsePreviewed reads the result of String. It returns nil for "".
func ParsePreviewed(text string) PreviewedEffects {
	if text == "" {
		return nil
	}
	p := PreviewedEffects{}
	for digest := range strings.SplitSeq(text, ",") {
		p[digest] = true
	}
	return p
}

func (p PreviewedEffects) String() string { return strings.Join(slices.Sorted(maps.Keys(p)), ",") }

// Check returns an *UnpreviewedError if the preview lacked one of some effects.
func (p PreviewedEffects) Check(ids []EffectID) error {
	if p == nil {
		return nil
	}
	var units []string
	for _, id := range ids {
		shown := p[id.digest] || p[id.open]
		if !shown && !id.Routine {
			units = append(units, id.Unit)
		}
	}
	if len(units) == 0 {
		return nil
	}
	slices.Sort(units)
	return &UnpreviewedError{Units: slices.Compact(units)}
}

// An UnpreviewedError refuses a job that would do more to some Units than its preview showed.
type UnpreviewedError struct{ Units []string }

func (e *UnpreviewedError) Error() string { return e.Explain().String() }

// Explain implements report.Explainer.
func (e *UnpreviewedError) Explain() *report.Explanation {
	return report.Explain("this job changed nothing, because its preview did not show what it would now do to %s", report.Names(e.Units))
}
