package forge

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strconv"
	"time"

	"github.com/google/go-github/v94/github"
)

// ErrSearchLimit means that reading a pull request would exceed the run's share of the API quota.
var ErrSearchLimit = errors.New("its comments are too old for the requests that one run may make")

// These limits save requests on GitHub. The comments of the first firstThreads pull requests are read with one list each. Further
// pull requests are looked up in the repository's recent comments, of which at most maxCommentPages are read. If those do not go
// back far enough, the pull request is read on its own, up to maxThreads in all.
const (
	firstThreads    = 3
	maxThreads      = 7
	maxCommentPages = 10
)

// Comments returns the comments of a merged pull request, oldest first. They are cached, so later edits do not show.
func (m *Merges) Comments(ctx context.Context, pull Merge) ([]Comment, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if thread, cached := m.threads[pull.Number]; cached {
		return thread, nil
	}
	if !m.gitea && len(m.threads) >= firstThreads {
		switch err := m.recent.extend(ctx, m.repo, pull.opened); {
		case errors.Is(err, ErrForbidden), errors.Is(err, ErrNotFound): // the token may still read single pull requests
			m.recent.pages = maxCommentPages // so that the list is not requested again
		case err != nil:
			return nil, err
		}
		if m.recent.reaches(pull.opened) {
			return m.recent.of(pull.Number), nil
		}
		if len(m.threads) >= maxThreads {
			return nil, ErrSearchLimit
		}
	}
	thread, err := m.repo.Comments(ctx, pull.Number)
	if err != nil {
		return thread, err
	}
	m.threads[pull.Number] = thread
	return thread, nil
}

// recentComments holds the newest comments of all issues and pull requests.
type recentComments struct {
	byID     map[int64]*github.IssueComment // pages overlap if a comment is added meanwhile
	pages    int                            // the number of pages that were read
	oldest   time.Time                      // when the oldest comment in byID was created
	complete bool                           // the last page was read
}

// reaches reports whether all comments since a time have been read.
func (c *recentComments) reaches(since time.Time) bool {
	return c.complete || (len(c.byID) > 0 && c.oldest.Before(since))
}

// extend reads further pages until it has all comments since the given time, or has read maxCommentPages.
func (c *recentComments) extend(ctx context.Context, r *Repository, since time.Time) error {
	if c.byID == nil {
		c.byID = map[int64]*github.IssueComment{}
	}
	for ; c.pages < maxCommentPages && !c.reaches(since); c.pages++ {
		var page []*github.IssueComment
		next, err := r.get(ctx, "list recent comments",
			fmt.Sprintf("issues/comments?sort=created&direction=desc&per_page=%d&page=%d", pageSize, c.pages+1), &page)
		if err != nil {
			return err
		}
		for _, comment := range page {
			c.byID[comment.GetID()] = comment
			c.oldest = comment.GetCreatedAt().Time
		}
		c.complete = next == 0
	}
	return nil
}

// of returns the comments of one pull request, oldest first.
func (c *recentComments) of(number int) []Comment {
	var thread []Comment
	for _, id := range slices.Sorted(maps.Keys(c.byID)) {
		if path.Base(c.byID[id].GetIssueURL()) == strconv.Itoa(number) {
			thread = append(thread, commentOf(c.byID[id]))
		}
	}
	return thread
}
