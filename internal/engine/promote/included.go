package promote

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// findIncluded returns a note for each Unit whose release a promotion with a selection changes, although the user did not name it. New
// values from a producer are no release, but its new Artifacts are.
func (p *promotion) findIncluded(ctx context.Context, view *environment.View) (notes []report.Note, _ error) {
	release := p.content.release
	if !p.order.selection.Limited() {
		return nil, nil
	}
	in, err := p.newIncoming(ctx, view)
	if err != nil {
		return nil, gitstate.UnlessLost(ctx, err) // the build reports or replaces an invalid record
	}
	candidate, err := in.buildTrial(ctx)
	if err != nil {
		return nil, ctx.Err() // the promotion's own build reports it
	}
	changed := slices.DeleteFunc(release.Names(), func(name string) bool { return !in.changes(ctx, candidate, name) })
	named := release.Names()
	for _, added := range release.Added {
		named = slices.DeleteFunc(named, func(name string) bool { return name == added.Unit })
		if slices.Contains(changed, added.Unit) {
			notes = append(notes, report.Notef("INCLUDES", "%s is promoted too, because %s", added.Unit, added.Why()))
		}
	}
	vanished := candidate.Vanished()
	for _, reader := range readersOfOtherBuilds(view.State, changed) {
		keepsOld := slices.ContainsFunc(vanished, func(v desired.RemovedValues) bool { return v.Consumer == reader.Unit && v.Producer == reader.Because })
		if !keepsOld && !slices.Contains(named, reader.Unit) && !view.Origins().Hold(reader.Unit).Frozen() {
			notes = append(notes, report.Notef("INCLUDES", "%s is deployed too, because %s", reader.Unit, reader.Why()))
		}
	}
	return notes, nil
}

// readersOfOtherBuilds returns the other Units that get another build when some Units change. They read the Artifacts of those Units. Or
// they are deployed for a new value, and have kept an earlier build since their rollback.
func readersOfOtherBuilds(state *observed.State, changed []string) []selection.Addition {
	graph := selection.OfState(state)
	readers := graph.ArtifactReaders(changed)
	for _, name := range graph.Deployment(changed) {
		if slices.Contains(changed, name) || slices.ContainsFunc(readers, func(a selection.Addition) bool { return a.Unit == name }) {
			continue
		}
		outdated := state.OutdatedInputs(name, observed.ApplyDocuments)
		if i := slices.IndexFunc(outdated, func(in observed.OutdatedInput) bool { return in.Artifact != "" }); i >= 0 {
			readers = append(readers, selection.Addition{Unit: name, Reason: selection.ReadsArtifact, Because: outdated[i].Producer})
		}
	}
	return readers
}

// changes reports whether a trial candidate gives a released Unit other files, settings or promoted values. A Unit that waits although
// it has the last values of its producers is new, or reads a new value.
func (in *incoming) changes(ctx context.Context, trial *desired.Candidate, name string) bool {
	current, next := in.view.State.Unit(name), trial.Unit(name)
	if current == nil || next == nil {
		return true
	}
	compare := history.Comparer{Files: in.files, Environment: in.view.Environment, References: in.view.Origins().Recorded(current)}
	return !compare.Same(ctx, history.VersionOf(current.Unit), history.VersionOf(next))
}
