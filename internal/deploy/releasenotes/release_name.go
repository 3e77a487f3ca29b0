package releasenotes

import (
	"context"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Namer names the releases of one environment's Units. It redacts its results, and is not safe for concurrent use.
type Namer struct {
	describer   *Describer
	environment string
	files       *inputs.Comparer
}

// NewNamer returns the Namer of an environment.
func (r *Describer) NewNamer(s *environment.Scope) *Namer {
	return &Namer{describer: r, environment: s.Environment, files: r.Comparer()}
}

// Name returns the name of a version of a Unit. It depends only on the desired document, so a release has the same name before and after
// its deployment. A Unit that builds an Artifact is therefore named by its commit.
func (n *Namer) Name(ctx context.Context, v history.Version) (name report.ReleaseName) {
	if v.Spec == nil || n.describer.OmitNames {
		return name
	}
	files := gitstate.EmptySnapshot()
	if v.Source != nil {
		name = n.files.LastChange(ctx, inputs.Unit{Environment: n.environment, Kind: v.Kind, Spec: v.Spec, Source: v.Source})
		if commit, stored := n.describer.Environments.Store.Stored(v.Source.Revision); stored {
			files = commit
		}
	}
	kind, _ := resource.UnitKindOf(v.Kind)
	if builds := len(kind.Artifacts) > 0 && v.Source != nil; !builds || copiesTaggedImage(v.Spec) {
		name.Version = imagesLabel(n.describer.imagesOfSpec(v.Spec))
	}
	if chart := n.describer.Runner.Drivers.Analyze(v.Kind, driver.Subject{Spec: v.Spec}).Version; chart != nil {
		name.Version = strings.TrimSpace(chart(files) + " " + name.Version)
	}
	return name.Masked(n.describer.Redact)
}

// copiesTaggedImage reports whether spec.copy has a tag before its digest. The Unit's Artifact lacks that tag.
func copiesTaggedImage(spec *document.Node) bool {
	image := spec.Get("copy").Str()
	return resource.WithoutImageTag(image) != image
}

// lastEdit returns the name of the newest commit that changed any of some files, from that of a release back to the commit since. A later
// edit that was undone is the last change of a release, but no reason to deploy it.
func (n *Namer) lastEdit(ctx context.Context, release report.ReleaseName, since string, files []string) report.ReleaseName {
	if release.Subject == "" { // the history is out of reach
		return release
	}
	edit, found := n.files.LastEdit(ctx, since, release.Revision, files)
	if !found {
		return release
	}
	return edit.Masked(n.describer.Redact)
}

// NameDeployed sets the release of each Unit that a run has applied or tried to apply, unless the Unit ran that release before. A change of
// its settings, for example, keeps the name of an earlier commit.
func (r *Describer) NameDeployed(ctx context.Context, run *report.Run) {
	commit, stored := r.Environments.Store.Stored(run.DesiredRevision)
	if !stored || len(run.DriversRan) == 0 {
		return
	}
	project, err := environment.LoadProject(r.Environments.Work)
	if err != nil {
		return // the report is valid without names
	}
	namer := r.NewNamer(&environment.Scope{Target: environment.Target{Environment: run.Environment}, Project: project})
	for i, u := range run.Units {
		if u.Action == report.Apply {
			run.Units[i].Release = namer.Name(ctx, history.VersionOf(observed.UnitIn(commit, u.Unit)))
		}
	}
	for i, u := range run.Units { // the new names come first, because the fetches for all names are limited
		if u.Release.String() != "" && u.Release == namer.Name(ctx, history.VersionOf(r.deployedBefore(ctx, *run, u.Unit))) {
			run.Units[i].Release = report.ReleaseName{}
		}
	}
}

// deployedBefore returns the document that a Unit's Receipt named before a run, or nil if there is none or it cannot be read.
func (r *Describer) deployedBefore(ctx context.Context, run report.Run, unit string) *resource.Unit {
	store := r.Environments.Store
	receipts, stored := store.Stored(run.ObservedBefore)
	if !stored {
		return nil
	}
	receipt, _ := environment.ReceiptIn(receipts, unit)
	if receipt == nil {
		return nil
	}
	if desired, stored := store.Stored(run.DesiredBefore); stored { // it usually has that document, which saves a fetch
		if u := observed.UnitIn(desired, unit); u != nil {
			if blob, _ := desired.Blob(u.File); blob == receipt.UnitBlob {
				return u
			}
		}
	}
	desired, err := store.History.Reader(ctx, run.DesiredRevision)(receipt.DesiredRevision)
	if err != nil {
		return nil
	}
	return observed.UnitIn(desired, unit)
}

// move describes the step from one release to another, or returns "" if their names do not show one.
func move(from, to report.ReleaseName) string {
	if from == to || from.String() == "" || to.String() == "" {
		return ""
	}
	return from.Shortened(report.LongestSubject).String() + " -> " + to.Shortened(report.LongestSubject).String()
}
