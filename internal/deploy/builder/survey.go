package builder

import (
	"context"
	"errors"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/base/parallel"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/project/source"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// startSurvey begins surveyDocuments, and returns what waits for its end and gives its error.
func (a *Intake) startSurvey(ctx context.Context) (wait func() error) {
	done := make(chan struct{})
	var err error
	go func() {
		defer close(done)
		err = a.surveyDocuments(ctx)
	}()
	return func() error {
		<-done
		return err
	}
}

// surveyDocuments surveys the documents of this apply once. The error are the faults of all of them.
func (a *Intake) surveyDocuments(ctx context.Context) error {
	if a.surveyed != nil || a.Documents.Snapshot == nil {
		return a.surveyFaults
	}
	a.surveyed = make(map[string]driver.Survey, len(a.Documents.Declarations))
	// On all CPUs: there may be thousands. The faults come in the order of the documents.
	surveys, faults := make([]*driver.Survey, len(a.Documents.Declarations)), make([]error, len(a.Documents.Declarations))
	trees := make([]*source.Index, len(a.Documents.Declarations))
	for i := range a.Documents.Declarations {
		d := &a.Documents.Declarations[i]
		if d.Unit == nil || d.Unit.Source() == nil || d.Owner == nil && d.SourceRevision() != "" {
			continue // the last are refused where documents are admitted
		}
		if err := a.Documents.openTree(); err != nil {
			return err
		}
		var err error
		if trees[i], err = a.sourceOf(ctx, d); err != nil {
			return err
		}
	}
	parallel.Each(len(trees), func(i int) {
		if tree, d := trees[i], &a.Documents.Declarations[i]; tree != nil {
			survey := a.Drivers.Survey(d.Kind(), a.subject(d, tree))
			surveys[i], faults[i] = &survey, ownership.FaultsAt(d.Unit, survey)
		}
	})
	for i, survey := range surveys {
		if survey != nil {
			a.surveyed[a.Documents.Declarations[i].Name()] = *survey
		}
	}
	a.surveyFaults = errors.Join(faults...)
	return a.surveyFaults
}

// sourceOf is the tree that a declaration's files are in, documents included: at the revision that it names, or at that of the run.
func (a *Intake) sourceOf(ctx context.Context, d *desired.Declaration) (*source.Index, error) {
	if revision := d.SourceRevision(); revision != "" {
		x, err := a.Surveys.Index(ctx, revision)
		if err != nil {
			return nil, fmt.Errorf("Unit %s: its source: %w", d.Name(), err)
		}
		return x, nil
	}
	err := a.Documents.openTree()
	return a.Documents.tree, err
}

// renderer is the one of this apply.
func (a *Intake) renderer() *runner.Renderer {
	if a.rendered == nil {
		a.rendered = a.Effects.NewRenderer(a.Scope.Environment, a.Request.Stranger, a.Surveys.Index)
	}
	return a.rendered
}

// besideChanged names the parts beside a document's source that differ between a revision and that of this run.
func (a *Intake) besideChanged(ctx context.Context, d *desired.Declaration, revision string) ([]string, error) {
	if err := a.Documents.openTree(); err != nil {
		return nil, err
	}
	return a.Surveys.ChangedParts(ctx, a.beside(d, a.Documents.tree), a.Documents.tree, revision)
}

// beside are the parts of a tree outside of a document's source that its Unit depends on.
func (a *Intake) beside(d *desired.Declaration, tree *source.Index) []driver.Part {
	return append(a.Drivers.Beside(d.Kind(), a.subject(d, tree)), ownership.LinkTargets(tree, d.Unit.Source())...)
}

// subject is a document as drivers survey it.
func (a *Intake) subject(d *desired.Declaration, tree *source.Index) driver.Subject {
	return driver.Subject{Environment: a.Scope.Environment, Run: a.Scope.Environment, Spec: d.Unit.Spec, Tree: tree.FileSystem()}
}
