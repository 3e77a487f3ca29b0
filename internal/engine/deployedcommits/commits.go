package deployedcommits

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
)

// gained returns the commits whose changes the contents has have, and the contents had have not. It compares from the fork of each pair,
// so that it finds a change which a hotfix has anticipated.
func (r *reader) gained(ctx context.Context, had, has []content) (commits []string, err error) {
	for _, c := range has {
		base, err := r.baseOf(ctx, c, had)
		if err != nil {
			return nil, err
		}
		found, err := r.between(ctx, base, c)
		if err != nil {
			return nil, err
		}
		commits = append(commits, found...)
	}
	return commits, nil
}

// baseOf returns the fork of a content and its earlier version. For a new content, it returns the oldest commit within the limit.
func (r *reader) baseOf(ctx context.Context, c content, earlier []content) (string, error) {
	history := r.sources.Store.History
	if known := commitOf(c.name, earlier); known != "" {
		fork, err := history.MergeBase(ctx, known, c.Commit)
		return fork, gitstate.UnlessLost(ctx, err)
	}
	recent, err := history.FirstParents(ctx, c.Commit, r.limit+1)
	if err != nil || len(recent) == 0 {
		return "", gitstate.UnlessLost(ctx, err)
	}
	return recent[len(recent)-1], nil
}

// lacking returns the commits whose changes the contents others have, and the contents has have not.
func (r *reader) lacking(ctx context.Context, has, others []content) (commits []string, err error) {
	for _, other := range others {
		found, err := r.between(ctx, commitOf(other.name, has), other)
		if err != nil {
			return nil, err
		}
		commits = append(commits, found...)
	}
	return commits, nil
}

// takenBack is like lacking for the contents that have returned to an ancestor. A release that replaces a merged hotfix takes nothing back.
func (r *reader) takenBack(ctx context.Context, had, has []content) ([]string, error) {
	var newer []content
	for _, c := range had {
		now := commitOf(c.name, has)
		if now == "" || now == c.Commit {
			continue
		}
		returned, err := r.sources.Store.History.IsAncestor(ctx, now, c.Commit)
		if err := gitstate.UnlessLost(ctx, err); err != nil {
			return nil, err
		}
		if returned {
			newer = append(newer, c)
		}
	}
	return r.lacking(ctx, has, newer)
}

// between returns the first-parent commits that have changed a content since a base, which may be "". It omits the reverted ones.
func (r *reader) between(ctx context.Context, base string, c content) ([]string, error) {
	if base == "" || base == c.Commit {
		return nil, nil
	}
	files, err := c.Changed(ctx, base, c.Commit)
	if err != nil || len(files) == 0 {
		return nil, gitstate.UnlessLost(ctx, err)
	}
	var commits []string
	var later []gitstate.LogEntry
	err = r.sources.Store.Changes(ctx, c.Commit, files, []string{base}, func(entry gitstate.LogEntry) (bool, error) {
		reverted, err := r.sources.FirstUndone(ctx, files, entry, later)
		counts := reverted == ""
		if counts && c.concerns != nil {
			counts, err = c.concerns(ctx, entry)
		}
		if counts {
			commits = append(commits, entry.Original())
		}
		later = append(later, entry)
		return len(later) < r.limit, err
	})
	return commits, gitstate.UnlessLost(ctx, err)
}

// commitOf returns the commit of the first content with a name, or "".
func commitOf(name string, contents []content) string {
	if i := slices.IndexFunc(contents, func(c content) bool { return c.name == name }); i >= 0 {
		return contents[i].Commit
	}
	return ""
}
