package terraform

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/moved"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/moves"
	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/plans"
)

// planWithMoves makes a plan that keeps the resources whose moves a rollback crosses. It plans the committed files, and then plans again for as
// long as a moves.Search changes its blocks. It leaves the outcome of that search in pl.moves.
func (pl *planner) planWithMoves(ctx context.Context, mode planMode) (attempt, error) {
	pl.blocks, pl.moves = nil, moves.SearchResult{}
	a, failure := pl.planAndRead(ctx, mode)
	if mode.destroy || ctx.Err() != nil {
		return a, failure
	}
	routes, err := pl.routesFor(ctx, a)
	if err != nil {
		return a, errors.Join(failure, &driver.Error{Op: "read the recorded moves", Err: err})
	}
	search := moves.NewSearch(routes, pl.cli.module.MovedFrom)
	for ctx.Err() == nil && a.improvedBy(search) {
		pl.cli.note("Planning again, to keep the resources whose moves a rollback crosses.")
		pl.blocks, a = search.File(), attempt{}
		failure = pl.withBlocks(func() (err error) {
			a, err = pl.planAndRead(ctx, mode)
			return err
		})
	}
	if failure != nil || ctx.Err() != nil {
		return a, cmp.Or(failure, ctx.Err())
	}
	pl.moves = search.Outcome(a.plan.Instances)
	return a, nil
}

// routesFor reads the recorded routes, unless they cannot matter to a plan. That saves most deployments a request to the remote.
func (pl *planner) routesFor(ctx context.Context, a attempt) (moved.Routes, error) {
	mayMatter := len(a.output.Errors()) > 0
	if a.plan != nil {
		mayMatter = slices.ContainsFunc(a.plan.Instances, func(i plans.Instance) bool {
			mayRecreate := i.Action == changeset.Create && pl.unit.Previous.Result != nil // the hold of a rollback may have been lifted
			mayBeStranded := i.Action.Loses() || mayRecreate
			return i.Moved() || mayBeStranded || pl.unit.Mode.RolledBack
		})
	}
	if !mayMatter {
		return moved.Routes{}, nil
	}
	return pl.unit.History.Routes(ctx)
}

// improvedBy passes an attempt to a search, and reports whether that asks for another.
func (a attempt) improvedBy(search *moves.Search) bool {
	if a.plan != nil {
		return search.Planned(a.plan.Instances)
	}
	return a.failed && search.Failed(a.output.Errors())
}

// withBlocks calls run while the root module in the private checkout has the moved blocks of the last plan.
func (pl *planner) withBlocks(run func() error) error {
	if pl.blocks == nil {
		return run()
	}
	file := filepath.Join(pl.cli.dir, moves.FileName)
	if _, err := os.Lstat(file); err == nil {
		return &driver.Error{Op: "write the moved blocks", Detail: "the module has a file " + moves.FileName, Fix: "rename that file"}
	}
	if err := os.WriteFile(file, pl.blocks, privateFile); err != nil {
		return &driver.Error{Op: "write the moved blocks", Err: err}
	}
	return errors.Join(run(), os.Remove(file))
}
