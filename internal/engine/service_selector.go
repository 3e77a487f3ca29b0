package engine

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine/apply"
	"github.com/gitopsctr/gitopsctr/internal/engine/converge"
	"github.com/gitopsctr/gitopsctr/internal/engine/forecast"
	"github.com/gitopsctr/gitopsctr/internal/engine/hold"
	"github.com/gitopsctr/gitopsctr/internal/engine/plan"
	"github.com/gitopsctr/gitopsctr/internal/engine/promote"
	"github.com/gitopsctr/gitopsctr/internal/engine/reconcile"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/engine/unblock"
	"github.com/gitopsctr/gitopsctr/internal/engine/workset"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A ServiceSelector adds the services that --service names to a request, as Units and Stacks. The entry points call it before the
// operation, so no operation or record knows these names.
//
// Each method looks for the services among the Units that its operation accepts. Without names, it reads nothing.
type ServiceSelector struct {
	environments *environment.Repository
	apply        *apply.Operation // logs nothing, because the operation reads the documents again
	promote      *promote.Operation
	runner       *runner.Executor // has the review options that Engine.Enforce sets
	forecast     *forecast.Operation
}

// ForConverge selects among the published Units and those of the request's documents.
func (s *ServiceSelector) ForConverge(ctx context.Context, r *converge.Request, names []string) error {
	return s.expand(ctx, names, &r.Units, &r.Stacks, func() (*workset.Catalog, error) { return s.applied(ctx, r.ApplyRequest) })
}

// ForPlan selects as ForConverge does, or among the Units of the request's candidate.
func (s *ServiceSelector) ForPlan(ctx context.Context, r *plan.Request, names []string) error {
	return s.expand(ctx, names, &r.Units, &r.Stacks, func() (*workset.Catalog, error) {
		if r.Candidate == "" {
			return s.applied(ctx, r.ApplyRequest)
		}
		view, err := s.environments.View(ctx, r.Target)
		if err != nil {
			return nil, err
		}
		commit, err := s.forecast.Candidate(ctx, r.Candidate)
		if err != nil {
			return nil, err
		}
		if view, err = view.WithDesired(commit); err != nil {
			return nil, err
		}
		return workset.PublishedCatalog(view), nil
	})
}

// ForPromotion selects among the target's documents, because the target may have no Units yet. It adds the producers that a hotfix
// of the services changes.
func (s *ServiceSelector) ForPromotion(ctx context.Context, r *promote.Request, names []string) error {
	if len(names) > 0 {
		r.Given = slices.Concat(r.Units, names)
	}
	rule := func(c *workset.Catalog, names []string) (workset.Selection, error) {
		selected, err := c.SelectUnlessEmpty(names)
		if err != nil {
			return selected, s.explainUnpromotable(ctx, c.Scope(), r.From, err)
		}
		fixed, err := s.promote.FixedProducers(ctx, withReview(*r, s.runner.Review), c.HotfixProducers(names))
		selected.Units = append(selected.Units, fixed...)
		return selected, err
	}
	return s.expandWith(ctx, rule, names, &r.Units, &r.Stacks, func() (*workset.Catalog, error) {
		view, request, err := s.promote.Specification(ctx, withReview(*r, s.runner.Review))
		if err != nil {
			return nil, err
		}
		return s.withDocuments(ctx, workset.NewCatalog(view), request)
	})
}

// ForRollback selects among the desired Units that are not being deleted.
func (s *ServiceSelector) ForRollback(ctx context.Context, r *rollback.Request, names []string) error {
	return s.expand(ctx, names, &r.Units, &r.Stacks, s.current(ctx, r.Target, workset.LiveCatalog))
}

// ForHistory selects as ForRollback does, and leaves it to the operation to explain an environment without Units.
func (s *ServiceSelector) ForHistory(ctx context.Context, r *rollback.Request, names []string) error {
	return s.expandWith(ctx, (*workset.Catalog).SelectUnlessEmpty, names, &r.Units, &r.Stacks, s.current(ctx, r.Target, workset.LiveCatalog))
}

// ForHold selects among the published Units, for a hold or a lift.
func (s *ServiceSelector) ForHold(ctx context.Context, r *hold.Request, names []string) error {
	return s.expand(ctx, names, &r.Units, &r.Stacks, s.current(ctx, r.Target, workset.PublishedCatalog))
}

// ForVerify selects among the desired Units.
func (s *ServiceSelector) ForVerify(ctx context.Context, r *reconcile.VerifyRequest, names []string) error {
	return s.expand(ctx, names, &r.Members, &r.Stacks, s.current(ctx, r.Target, workset.DesiredCatalog))
}

// ForRecovery selects among the desired Units.
func (s *ServiceSelector) ForRecovery(ctx context.Context, r *unblock.RecoverLeasesRequest, names []string) error {
	return s.expand(ctx, names, &r.Members, &r.Stacks, s.current(ctx, r.Target, workset.DesiredCatalog))
}

// ForStatus selects among the desired Units and the new ones of the checkout.
func (s *ServiceSelector) ForStatus(ctx context.Context, r *StatusRequest, names []string) error {
	return s.expand(ctx, names, &r.Units, &r.Stacks, func() (*workset.Catalog, error) {
		view, err := r.view(ctx, s.environments)
		if err != nil {
			return nil, err
		}
		return workset.CheckoutCatalog(view), nil
	})
}

// ForDependencies selects among the Units of the request's source. It reads the branches only if they are that source.
func (s *ServiceSelector) ForDependencies(ctx context.Context, r *inspect.DependenciesRequest, names []string) error {
	if r.From == inspect.FromDesired {
		return s.expand(ctx, names, &r.Units, &r.Stacks, s.current(ctx, r.Target, workset.DesiredCatalog))
	}
	target := r.Target
	if r.From == inspect.FromSource {
		target.Revision = r.SourceRevision
	}
	return s.expand(ctx, names, &r.Units, &r.Stacks, func() (*workset.Catalog, error) { return s.authored(ctx, target) })
}

// UnitsOf returns the desired Units of some services, sorted.
func (s *ServiceSelector) UnitsOf(ctx context.Context, t environment.Target, names []string) ([]string, error) {
	view, err := s.environments.View(ctx, t)
	if err != nil {
		return nil, err
	}
	var units, stacks []string
	if err := s.expand(ctx, names, &units, &stacks, func() (*workset.Catalog, error) { return workset.DesiredCatalog(view), nil }); err != nil {
		return nil, err
	}
	return workset.Named(view, units, stacks)
}

// Names returns the services that the worktree's documents give an environment, sorted.
func (s *ServiceSelector) Names(ctx context.Context, name string) ([]string, error) {
	catalog, err := s.authored(ctx, environment.Target{Environment: name})
	if err != nil {
		return nil, err
	}
	return catalog.Names(), nil
}

// A catalogReader reads a Catalog once it is needed.
type catalogReader func() (*workset.Catalog, error)

// expand appends the named services to the Units and Stacks of a request.
func (s *ServiceSelector) expand(ctx context.Context, names []string, units, stacks *[]string, read catalogReader) error {
	return s.expandWith(ctx, (*workset.Catalog).Select, names, units, stacks, read)
}

// A catalogRule turns names into a selection.
type catalogRule func(c *workset.Catalog, names []string) (workset.Selection, error)

func (s *ServiceSelector) expandWith(ctx context.Context, rule catalogRule, names []string, units, stacks *[]string, read catalogReader) error {
	if len(names) == 0 {
		return nil
	}
	catalog, err := read()
	if err != nil {
		return err
	}
	if err := catalog.MarkOtherConsumers(ctx); err != nil {
		return err
	}
	selected, err := rule(catalog, names)
	if err != nil {
		return err
	}
	*units = slices.Compact(slices.Sorted(slices.Values(slices.Concat(*units, selected.Units))))
	*stacks = slices.Concat(*stacks, selected.Stacks)
	return nil
}

// current returns a reader of a Catalog at the heads of an environment's branches.
func (s *ServiceSelector) current(ctx context.Context, t environment.Target, of func(*environment.View) *workset.Catalog) catalogReader {
	return func() (*workset.Catalog, error) {
		view, err := s.environments.View(ctx, t)
		if err != nil {
			return nil, err
		}
		return of(view), nil
	}
}

// authored returns the Catalog of an environment's own documents. It reads no branch.
func (s *ServiceSelector) authored(ctx context.Context, t environment.Target) (*workset.Catalog, error) {
	scope, err := s.environments.Open(ctx, t)
	if err != nil {
		return nil, err
	}
	empty, err := s.environments.ReadAt(scope, nil, nil)
	if err != nil {
		return nil, err
	}
	return workset.CheckoutCatalog(empty), nil
}

// applied returns the Catalog of a converge or plan.
func (s *ServiceSelector) applied(ctx context.Context, r apply.Request) (*workset.Catalog, error) {
	view, err := s.environments.View(ctx, r.Target)
	if err != nil {
		return nil, err
	}
	policy, err := view.Rules.Policy()
	if err != nil {
		return nil, err
	}
	catalog := workset.PublishedCatalog(view)
	hasDocuments := r.Authored || len(r.Files) > 0
	continuesPromotion := r.Default && policy.ByPromotion()
	if !hasDocuments || continuesPromotion {
		return catalog, nil
	}
	return s.withDocuments(ctx, catalog, r)
}

// withDocuments adds the documents of a request to a Catalog, and returns it.
func (s *ServiceSelector) withDocuments(ctx context.Context, catalog *workset.Catalog, r apply.Request) (*workset.Catalog, error) {
	if slices.Contains(r.Files, "-") { // the operation could not read it again
		return nil, errors.New("a service cannot be selected from standard input; put the documents in a file, or use --unit")
	}
	documents, err := s.apply.ReadDocuments(ctx, catalog.Scope(), r)
	if err != nil {
		return nil, err
	}
	catalog.AddDocuments(documents)
	return catalog, nil
}

// explainUnpromotable replaces the error about a service that the target of a promotion lacks, if a source has that service. from is the
// source that the user named, or "". It returns other errors unchanged.
func (s *ServiceSelector) explainUnpromotable(ctx context.Context, target *environment.Scope, from string, err error) error {
	unknown, ok := errors.AsType[*workset.UnknownServiceError](err)
	if !ok {
		return err
	}
	sources := target.Configuration.AllowedSources
	if from != "" {
		sources = []string{from}
	}
	for _, source := range sources {
		catalog, unread := s.authored(ctx, environment.Target{Environment: source, Revision: target.Revision})
		if unread != nil {
			continue
		}
		selected, _ := catalog.Select([]string{unknown.Name}) // nothing if the source lacks it too
		lacking := slices.Concat(lackedDocuments(target, source, authored.UnitsOf, selected.Units),
			lackedDocuments(target, source, authored.StacksOf, selected.Stacks))
		if len(lacking) > 0 {
			return fmt.Errorf("environment %s has no service %q, which only %s has; a promotion deploys the target's own documents, so add %s",
				target.Environment, unknown.Name, source, wording.All(lacking))
		}
	}
	return err
}

// lackedDocuments returns the paths or list entries that a target would have for some documents of a source, unless it has them. dir
// returns the directory of their kind.
func lackedDocuments(target *environment.Scope, source string, dir func(environments, name string) string, names []string) (files []string) {
	own := dir(target.Project.EnvironmentsPath, target.Environment)
	existing, _ := authored.ByName(target.Tree, own)                                        // the catalog has read them
	theirs, _ := authored.Places(target.Tree, dir(target.Project.EnvironmentsPath, source)) // likewise
	for _, name := range names {
		switch place, found := theirs[name]; {
		case !found || existing[name] != "":
		case place.IsListed():
			line, _ := target.Configuration.Document.Locate("/spec/stacks")
			files = append(files, fmt.Sprintf("%s to spec.stacks in %s:%d", name, target.Configuration.File, line))
		default:
			files = append(files, path.Join(own, path.Base(place.File)))
		}
	}
	return files
}
