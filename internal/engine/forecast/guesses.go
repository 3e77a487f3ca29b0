package forecast

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// guessedValues returns driver.Unit.Guessed and MadeUp for a Unit, or for its draft if it waits.
func (k *knowledge) guessedValues(name string) (guessed, madeUp []string) {
	d := k.decision(name)
	if d == nil {
		return nil, nil
	}
	for _, ref := range substituted(d) {
		v := k.valueOf(ref)
		unknown := expression.Placeholders(v.planned)
		if !k.survives(ref.Unit) || lacksParts(v.last, unknown) {
			madeUp = append(madeUp, ref.At)
		}
		if len(unknown) == 0 || slices.Contains(d.Fallbacks, ref) { // the whole value is a guess
			unknown = []string{""}
		}
		for _, part := range unknown {
			guessed = append(guessed, ref.At+part)
		}
	}
	return guessed, madeUp
}

// substituted returns the references of a Unit that lack their real values.
func substituted(d *desired.Decision) []*expression.Reference {
	refs := slices.Clone(d.Fallbacks)
	for _, wait := range slices.Concat(d.Assumed, d.Waits) {
		refs = append(refs, wait.Reference)
	}
	return refs
}

// lacksParts reports whether there is no last value, or one of its parts is absent, null or empty.
func lacksParts(last *document.Node, parts []string) bool {
	empty := []*document.Node{document.NewString(""), document.NewMap(), document.NewList()}
	return last == nil || slices.ContainsFunc(parts, func(pointer string) bool {
		part := partOf(last, pointer)
		return part.IsNull() || slices.ContainsFunc(empty, func(n *document.Node) bool { return document.Equal(n, part) })
	})
}

// withBuildError fails a Unit whose new document cannot be built, even if the published one could be planned, or that cannot be rendered
// with assumed values. It only warns if the real values may end the latter.
func (k *knowledge) withBuildError(r report.UnitResult) report.UnitResult {
	d := k.decision(r.Unit)
	if d == nil {
		return r
	}
	if d.DraftErr != nil {
		if !k.mayRenderLater(d) {
			return r.WithError(d.DraftErr)
		}
		r.AddWarning(report.Explain("the manifests were not checked, because they cannot be rendered without values that are known only after an apply").
			Quoting(d.DraftErr.Error()))
	}
	if d.Err != nil {
		return r.WithError(d.Err)
	}
	return r
}

// mayRenderLater reports whether the real values of a waiting Unit may end the error of its draft.
func (k *knowledge) mayRenderLater(d *desired.Decision) bool {
	guessed, madeUp := k.guessedValues(d.Unit)
	u := driver.NewBareUnit(driver.Facts{Spec: d.Draft, Guessed: guessed, MadeUp: madeUp})
	judge, ok := k.drivers[d.Declaration.Kind()].(driver.RenderingJudge)
	return ok && judge.MayRenderLater(u, d.DraftErr)
}
