package builder

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// This file implements Request.KeepCarried, for the commit of a Unit and for that of a StackTemplate.

// keepsUnit reports whether a Unit stays at its commit, instead of moving to the next source.
func (b *Builder) keepsUnit(ctx context.Context, view *environment.View, unit string, next *resource.Source) bool {
	return b.Request.KeepCarried && b.reader.Runner.CarriesTo(ctx, view, unit, next)
}

// keepsTemplate reports whether a declaration of a template gives it no reason to move to a commit. The declaration stands for the Units
// of several Stacks and has no values yet, so all desired Units with its kind and directory are asked.
func (b *Builder) keepsTemplate(ctx context.Context, view *environment.View, d *desired.Declaration, commit string) bool {
	if !b.Request.KeepCarried {
		return false
	}
	found := false
	for _, name := range view.State.Names() {
		u := view.State.Unit(name)
		if u == nil || u.Source() == nil || u.Kind != d.Kind() || u.Source().Path != d.Unit.Source().Path {
			continue
		}
		next := *u.Source()
		next.Revision = commit
		if !b.keepsUnit(ctx, view, name, &next) {
			return false
		}
		found = true
	}
	return found
}
