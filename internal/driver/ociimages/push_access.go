package ociimages

import (
	"context"
	"fmt"
	"strings"
	"sync"
)

// checkPush returns an error if a registry would refuse the push. It runs before the build, which may take long.
func (p *publisher) checkPush(ctx context.Context) error {
	for _, l := range p.lookups {
		if err := p.access.CheckPush(ctx, l.target.Repository, p.spec.Tag); err != nil {
			return err
		}
	}
	return nil
}

// requireLookups returns the first error of a deployment's lookups. Before that, it starts a push to each repository that may be missing,
// and repeats its lookup.
func (p *publisher) requireLookups(ctx context.Context) error {
	for i := range p.lookups {
		l := &p.lookups[i]
		if r := l.target.Repository; p.access.MayBeMissing(r, l.err) {
			if err := p.access.CheckPush(ctx, r, p.spec.Tag); err != nil {
				return err
			}
			l.digest, l.err = p.lookUpTag(ctx, r, l.recorded)
		}
		if l.err != nil {
			return l.err
		}
	}
	return nil
}

// pushNotes returns a line of the plan for each registry that lacks the image and would refuse this job's push. These are not
// errors, because plan jobs are often read-only.
func (p *publisher) pushNotes(ctx context.Context) string {
	notes := make([]string, len(p.lookups))
	var group sync.WaitGroup
	for i, l := range p.lookups {
		if l.err != nil || l.digest != "" {
			continue
		}
		group.Go(func() {
			if err := p.access.CheckPush(ctx, l.target.Repository, p.spec.Tag); err != nil && ctx.Err() == nil {
				notes[i] = fmt.Sprintf("  this job may not do so, and one that does needs access: %s\n", err)
			}
		})
	}
	group.Wait()
	return strings.Join(notes, "")
}
