package content

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// Lagging returns those of some Units of the target whose files or documents the source runs in an older version than the request's commit
// has. The target's documents of that commit may then be written for a release that the source has yet to run.
func Lagging(ctx context.Context, reader *builder.Reader, r Request, units []string) (lagging []string, _ error) {
	compare, err := newComparer(ctx, reader, r)
	if err != nil {
		return nil, err
	}
	d := newDraft(compare)
	if err := d.readUnits(ctx); err != nil {
		return nil, err
	}
	for _, name := range units {
		if d.units[name] == nil {
			continue
		}
		lags, err := d.lags(ctx, d.units[name])
		if err != nil {
			return nil, err
		}
		if lags {
			lagging = append(lagging, name)
		}
	}
	return lagging, nil
}

// lags reports whether the source is behind with the shared files or the template of a Unit, or with the document of a Unit that supplies it.
func (d *draft) lags(ctx context.Context, u *unit) (bool, error) {
	if pending := d.findCounterpart(ctx, u); pending != "" {
		return d.unreadable == nil, nil
	}
	if u.Unit.Source() != nil && !u.FixedSource {
		if files, err := d.unprovenFiles(ctx, u, d.requestedRevision(u)); len(files) > 0 || err != nil {
			return true, err
		}
	}
	suppliers := slices.Clone(desired.PromotedUnits(u.Declaration))
	if u.counterpart != nil {
		if older, err := d.runsOlderText(ctx, u); older || err != nil {
			return true, err
		}
		suppliers = append(suppliers, u.counterpart.Name)
	}
	for _, name := range suppliers {
		if older, err := d.runsOlderDocument(ctx, name); older || err != nil {
			return true, err
		}
	}
	return false, nil
}

// runsOlderText reports whether a Unit has a shared template, and its counterpart runs another text than the request has.
func (c *comparer) runsOlderText(ctx context.Context, u *unit) (bool, error) {
	t := c.templateOf(u)
	if t == nil {
		return false, nil
	}
	if shared, err := c.storedInSource(t); shared == nil {
		return false, err
	}
	text, err := c.textOf(ctx, c.source, u.counterpart.Name)
	return text != nil && text.Name == t.Name && !hasText(text, *t), err
}

// runsOlderDocument reports whether the request's commit has other settings for a Unit of the source than the documents that it runs.
func (c *comparer) runsOlderDocument(ctx context.Context, name string) (bool, error) {
	source, err := c.tracer.At(c.From.Environment, c.Source.Desired)
	if err != nil {
		return false, err
	}
	commit, err := c.tracer.AppliedFrom(ctx, source, name)
	if err != nil || commit == "" || commit == c.documents.Revision {
		return false, err
	}
	then, err := c.readSourceDocuments(ctx, commit)
	runs, next := then[name], c.authoredUnits(ctx)[name]
	if runs == nil || next == nil {
		return false, err
	}
	return !document.Equal(runs.Unit.Spec.Without("source"), next.Unit.Spec.Without("source")), nil
}
