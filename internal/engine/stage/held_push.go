package stage

import (
	"cmp"
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// StopsPush reports whether the declined work of a search may include a change of the run's own push. before is the commit that the push
// has replaced. It is false only if single services are held, and the push is known to have edited none of them.
func (r Router) StopsPush(ctx context.Context, next Next, before string) bool {
	return next.Declined.State != ServicesHeld || slices.ContainsFunc(next.Held, func(w Work) bool { return r.mayHaveEdited(ctx, w, before) })
}

// mayHaveEdited reports whether the push may have edited the left-out Units of some work, or their producers in other environments.
func (r Router) mayHaveEdited(ctx context.Context, w Work, before string) bool {
	concerned := map[string][]string{} // by environment
	frozen := false
	err := r.Open(ctx, w.Environment, nil, func(s Session) error {
		view, err := s.Environments.View(ctx, s.Converge.Target)
		if err != nil {
			return err
		}
		frozen = slices.ContainsFunc(view.Holds, func(h holds.Hold) bool { return h.All })
		for _, name := range withExternalProducers(view.State, w.Run.LeftOut) {
			environment, unit := resource.SplitExternal(name)
			environment = cmp.Or(environment, w.Environment)
			concerned[environment] = append(concerned[environment], unit)
		}
		return nil
	})
	if err != nil || frozen || len(concerned) == 0 {
		return true
	}
	for environment, units := range concerned {
		var edited []string
		err := r.Open(ctx, environment, nil, func(s Session) (err error) {
			edited, err = s.EditedSince(ctx, r.commonPart(s.Converge).ApplyRequest, before)
			return err
		})
		if err != nil || edited == nil || slices.ContainsFunc(units, func(unit string) bool { return slices.Contains(edited, unit) }) {
			return true
		}
	}
	return false
}

// withExternalProducers returns the Units of some services, and the external names of those that they read in other environments.
func withExternalProducers(state *observed.State, services []report.LeftOut) (names []string) {
	for _, service := range services {
		for _, name := range service.Units {
			names = append(names, name)
			if u := state.Unit(name); u != nil {
				names = append(names, u.ExternalProducers()...)
			}
		}
	}
	return names
}
