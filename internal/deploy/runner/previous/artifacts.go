package previous

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// EarlierArtifacts implements driver.History.
func (r Reader) EarlierArtifacts(ctx context.Context) map[string]*document.Node {
	if r.Receipt == nil {
		return nil
	}
	if r.RolledBack && !r.Rebuild {
		if restored := r.restoredArtifacts(ctx); restored != nil {
			return restored
		}
	}
	artifacts, _ := r.lastArtifacts() // Results reports the error
	if artifacts == nil || !r.sameBuild(ctx) {
		return nil
	}
	return artifacts
}

func (s Subject) lastArtifacts() (map[string]*document.Node, error) {
	return observed.ArtifactsOf(s.View.State).Last(s.Unit.Name)
}

// restoredArtifacts returns the Artifacts of the release that the Unit's rollback restores, or nil if they are unknown. A registry cannot
// say which they were, because a rebuild moves the Unit's tag.
func (r Reader) restoredArtifacts(ctx context.Context) map[string]*document.Node {
	target, _ := r.RollbackTarget(ctx) // package versions reports the errors of both calls
	if target == "" {
		return nil
	}
	run, _ := r.RestoredRun(ctx, target)
	if run == nil {
		return nil
	}
	built := r.Environments.UnitAt(ctx, run.Receipt.DesiredRevision, run.Receipt.Subject.QualifiedName)
	if built == nil || !sameBuildFields(built.Spec, r.Unit.Spec) { // a restored producer may have given it other arguments
		return nil
	}
	return observed.ArtifactsIn(run.Commit, run.Receipt)
}

// sameBuild reports whether the Unit is known to have the same build settings and input files as at its last Receipt. Its earlier
// Artifacts can then be reused, for example if only their tags have changed.
func (r Reader) sameBuild(ctx context.Context) bool {
	return !r.Rebuild && sameBuildFields(r.DeployedSpec(ctx), r.Unit.Spec) && r.SameInputs(ctx)
}

// sameBuildFields reports whether two desired specs are equal in the fields that decide the content of an Artifact.
func sameBuildFields(a, b *document.Node) bool {
	differs := func(field string) bool { return !document.Equal(a.Get(field), b.Get(field)) }
	return !slices.ContainsFunc([]string{"build", "prepare", "gitInRoot", "env", "secretEnv", resource.TestedImageField}, differs)
}
