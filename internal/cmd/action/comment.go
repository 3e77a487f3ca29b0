package action

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/forge"
	"github.com/gitopsctr/gitopsctr/internal/forge/comments"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/console"
	"github.com/gitopsctr/gitopsctr/internal/report/markdown"
)

// The ways to comment on a pull request.
const (
	commentUpdate   = "update"   // the environment's comment is updated in place; the default
	commentRecreate = "recreate" // it is posted anew at the end
	commentOff      = "off"
)

// A comment is what a plan says on its pull request: first that it has begun, then what it found.
type comment struct {
	thread *comments.Thread
	forge  Forge
	record string // packed; "" for none
	key    string
	by     comments.Run
	page   markdown.CommentOptions
	begun  chan struct{} // closed when the first of them is said
	err    error         // why there is no thread
}

// openComment begins a plan's comment; nil when it has none. An earlier comment is marked as outdated while the plan is made, so
// that nobody takes it for one of the newest commit, also when the run fails or is cancelled.
func (s *step) openComment(ctx context.Context, p Process, req Request, event Event) *comment {
	if req.Operation != params.Plan || event.PullRequest == 0 || event.Repository == "" || req.CommentMode == commentOff || p.Forge == nil {
		return nil
	}
	c := &comment{
		key: commentKey(p, req), by: comments.Run{SHA: event.HeadSHA, ID: event.RunID, Attempt: event.Attempt}, begun: make(chan struct{}),
		page: markdown.CommentOptions{ServerURL: event.ServerURL, Repository: event.Repository, FullText: event.runURL(), Head: event.HeadSHA,
			BaseRef: event.Candidate.BaseRef, Base: cmp.Or(event.MergeBase, event.Candidate.Base)},
	}
	f, err := p.Forge(event.APIURL, event.Repository, req.Token.Reveal())
	if err != nil {
		c.err = err
		close(c.begun)
		return c
	}
	c.forge = f
	c.thread = &comments.Thread{Forge: f, Number: event.PullRequest, Recreate: req.CommentMode == commentRecreate, Pause: s.pause}
	go func() {
		defer close(c.begun)
		ctx, cancel := context.WithTimeout(ctx, forgeTimeout)
		defer cancel()
		line, notice := markdown.OutdatedNotice(req.Environment, event.HeadSHA, c.page)
		_ = c.thread.Begin(ctx, c.key, c.by, line, notice) // what is wrong shows when the plan is posted
	}()
	return c
}

// closeComment brings a plan into its comment and returns the comment's address. That this fails is said once, as a warning; it
// never fails the step: the job summary holds the same.
func (s *step) closeComment(ctx context.Context, c *comment, run report.Run, number int) string {
	if c == nil {
		return ""
	}
	<-c.begun
	if ctx.Err() != nil {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, forgeTimeout)
	defer cancel()
	if c.err == nil {
		c.err = c.checkUnmerged(ctx)
	}
	if c.err != nil {
		s.warn(fmt.Sprintf("the plan is not on pull request #%d: %s", number, c.err))
		return ""
	}
	text := planText(c.key, c.by, run, c.page)
	text.Record = c.record
	address, err := c.thread.Put(ctx, text)
	var outdated *comments.OutdatedError
	switch {
	case errors.As(err, &outdated):
		s.say(fmt.Sprintf("the comment on pull request #%d stays as it is: %s", number, outdated))
	case errors.Is(err, forge.ErrForbidden), errors.Is(err, forge.ErrNotFound):
		s.say(fmt.Sprintf("the token may not comment on pull request #%d (%s): the plan is in the job summary; give the job pull-requests: write, "+
			"or for forks post it from a workflow_run as docs/pull-requests.md shows", number, err))
	case err != nil:
		s.warn(fmt.Sprintf("the plan is not on pull request #%d: %s; it is in the job summary", number, err))
	}
	return address
}

// planText is what a plan says in its comment.
func planText(key string, by comments.Run, run report.Run, page markdown.CommentOptions) comments.Text {
	return comments.Text{Key: key, By: by, Line: markdown.PlanHeadline(run), Body: func(limit int) string {
		page.Limit = limit
		return markdown.Comment(run, page)
	}}
}

// commentKey tells the comments of one pull request apart: environment and working directory.
func commentKey(p Process, req Request) string {
	directory, err := filepath.Rel(p.Dir, req.Directory)
	if err != nil {
		directory = req.Directory
	}
	return req.Environment + " " + filepath.ToSlash(directory)
}

// warn keeps a warning for the annotations.
func (s *step) warn(message string) {
	s.all.Problems = append(s.all.Problems, report.Problem{Severity: report.Warning, Message: message})
}

// say writes one line into the log.
func (s *step) say(text string) {
	s.log.resume()
	for _, line := range (&console.Transcript{}).Lines(report.Note{Word: "NOTE", Text: text}) {
		s.log.say(line)
	}
}
