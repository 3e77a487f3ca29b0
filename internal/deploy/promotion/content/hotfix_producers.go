package content

import (
	"context"
	"errors"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// addOwnArtifacts adds the producers of Artifacts that only the named Units read, so that a fix of an application's code reaches its
// image. It asks the target's state, because the selection decides which documents are used.
func (h *hotfix) addOwnArtifacts(ctx context.Context) error {
	if !h.Selection.Limited() {
		return nil
	}
	state := h.Target.State
	accept := func(producer string) (bool, error) {
		shared, err := h.Target.HasExternalConsumers(ctx, producer)
		return !shared && state.Unit(producer).Metadata.Deletion == nil, err
	}
	selected, err := selection.OfState(state).WithOwnArtifacts(selection.Result{Units: h.patchedUnits()}, accept)
	h.ownArtifacts = selected.Added
	return err
}

// dropUnfitProducers leaves out the added producers whose documents the hotfix cannot change. It returns the remaining Units, with the
// named ones first, so that those choose the version of a shared Stack or template.
func (h *hotfix) dropUnfitProducers(ctx context.Context, names []string) ([]string, error) {
	var named, added []string
	for _, name := range names {
		if !h.isOwnArtifact(name) {
			named = append(named, name)
			continue
		}
		switch _, err := h.decideDeclaration(ctx, name); {
		case err == nil:
			added = append(added, name)
		case !h.skipProducer(name, err):
			return nil, err
		}
	}
	return append(named, added...), nil
}

// skipProducer leaves an added producer out with a warning if err says that it runs a version which the hotfix does not fit, and reports
// whether it did. A refusal would leave the user no way to select the named Units alone.
func (h *hotfix) skipProducer(name string, err error) bool {
	unfit := errors.As(err, new(*MergeError)) || errors.Is(err, errOtherVersion)
	if !unfit || !h.isOwnArtifact(name) {
		return false
	}
	h.ownArtifacts = slices.DeleteFunc(h.ownArtifacts, func(a selection.Addition) bool { return a.Unit == name })
	h.result.Warnings = append(h.result.Warnings, notPromoted(name, err.Error()))
	return true
}
