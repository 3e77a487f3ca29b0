package comments

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/forge"
)

// A submission is one text on its way into a comment. It holds the state of one call of put.
type submission struct {
	text Text
	// rewrite, which only MarkOutdated sets, derives the new body from the existing comment.
	rewrite func(existing note, limit int) string
	limit   int  // for the rendered text, in bytes
	wanted  note // the comment as it should be; zero until it is rendered
}

// final reports whether this is the run's report, and not the notice that MarkOutdated writes before it.
func (s *submission) final() bool { return s.rewrite == nil }

// needsNoNotice reports whether MarkOutdated has nothing to mark as outdated. That is so if there is no comment, if an outcome has
// folded its plan, or if the first read finds a comment that this run wrote. After the first read wanted is set, and a comment of this run
// is the notice itself.
func (s *submission) needsNoNotice(notes []note) bool {
	if len(notes) == 0 || notes[0].hasOutcome() {
		return true
	}
	return s.wanted.Body == "" && notes[0].by == s.text.By
}

// render sets wanted. An outcome is rendered again on every call, because the plan below it may have changed.
func (s *submission) render(p page, notes []note, number int) {
	switch {
	case s.text.isOutcome():
		s.wanted = withOutcome(notes, s.text, number, s.limit)
	case s.wanted.Body != "": // already rendered
	case s.final():
		below, limit := roomAbove(s.text.keptFrom(notes, number), s.limit)
		text := s.text.among(p, s.text.bodyLimit(number, limit))
		s.wanted = noteFor(text, text.render(number, limit)+below)
	default:
		s.wanted = noteFor(s.text, s.rewrite(notes[0], s.limit))
	}
}

// put reconciles the pull request's comments with a text, and returns the comment's URL. It reads the comments, makes one correction (see
// correct), and starts over until none is needed.
//
// If rewrite is set, put only changes an existing comment. It then does not wait for older runs, which the later Put of the same run does.
func (t *Thread) put(ctx context.Context, text Text, rewrite func(existing note, limit int) string) (string, error) {
	s := &submission{text: text, rewrite: rewrite, limit: Limit - reserve}
	failures := 0
	for range tries {
		readAt := time.Now()
		page, err := t.read(ctx)
		if err != nil {
			return "", err
		}
		notes := t.notesFor(s, page)
		if !s.final() && s.needsNoNotice(notes) {
			return "", nil
		}
		s.render(page, notes, t.Number)
		// A newer run has reported. If this job has created comments meanwhile, correct deletes them first.
		if superseded(notes, text.By) && len(t.madeBy(notes, text.By)) == 0 {
			return "", &OutdatedError{notes[0].by}
		}
		done, err := t.correct(ctx, s, page, notes, readAt)
		if done {
			return notes[0].URL, nil
		}
		if errors.Is(err, forge.ErrInvalid) && s.limit > Limit/2 { // the forge measures size differently; try a shorter text
			s.limit = Limit / 2
			s.wanted = note{}
			continue
		}
		if err == nil {
			continue
		}
		failures++
		if failures > maxErrors {
			return "", err
		}
		if err := t.backOff(ctx, err); err != nil {
			return "", err
		}
	}
	return "", errors.New("another run with the same token keeps changing it")
}

// notesFor returns the comments with the submission's key. The first is the one to keep, and the others are duplicates.
func (t *Thread) notesFor(s *submission, p page) []note {
	notes := p.of(s.text.Key)
	if s.text.isOutcome() {
		notes = t.recordFirst(notes, s.text.By)
	} else if s.text.keptFrom(notes, t.Number) != "" {
		t.Recreate = false // a copy would hide who wrote and edited the record
	}
	if t.Recreate && s.final() {
		notes = t.createdFirst(notes, s.text.By)
	}
	return notes
}

// superseded reports whether the first of the notes is from a later run than by.
func superseded(notes []note, by Run) bool { return len(notes) > 0 && notes[0].by.after(by) }

// correct makes the next write or wait that the comments need. done reports that they need none. p and notes are the result of
// the read that started at readAt.
//
// The cases are in order of priority. First the environment's comment must exist and have the wanted text. Then its duplicates are
// deleted, and the index is brought up to date. Last, the job waits until no older run can overwrite the comment.
func (t *Thread) correct(ctx context.Context, s *submission, p page, notes []note, readAt time.Time) (done bool, err error) {
	if len(notes) == 0 {
		return false, t.create(ctx, s.wanted.Body)
	}
	existing := notes[0]
	differs := existing.digest != s.wanted.digest
	switch {
	case superseded(notes, s.text.By):
		return false, t.remove(ctx, readAt, t.madeBy(notes, s.text.By))
	case t.Recreate && s.final() && !t.isCreated(existing.ID):
		return false, t.create(ctx, s.wanted.Body)
	case differs && time.Since(t.editedAt) < Lag: // the list may not show the last edit yet
		t.editedAt = time.Time{}
		return false, t.Pause(ctx, Lag)
	case differs:
		if err := t.update(ctx, readAt, existing, s.wanted); err != nil {
			return false, err
		}
		s.wanted.URL = existing.URL
		return false, t.awaitNextRead(ctx, p.lists(s.wanted), s.final())
	case len(notes) > 1:
		return false, t.remove(ctx, readAt, notes[1:])
	case !t.index.visibleIn(p): // a stale list cannot confirm the index
		t.index.writtenAt = time.Time{}
		return false, t.Pause(ctx, Lag)
	case t.mustUpdateIndex(p, existing):
		return false, t.updateIndex(ctx, p)
	case t.olderRunMayWrite && s.final():
		return false, t.awaitOlderRuns(ctx)
	}
	return true, nil
}

// awaitOlderRuns waits until no run can still write on the basis of a read from before this job took over the comment.
func (t *Thread) awaitOlderRuns(ctx context.Context) error {
	t.olderRunMayWrite = false
	return t.Pause(ctx, settle-time.Since(t.takenOverAt))
}

// backOff handles the error of a write. If another attempt can succeed, it waits as long as necessary and returns nil; the next
// read then shows whether the write took effect. It returns any other error.
func (t *Thread) backOff(ctx context.Context, err error) error {
	failure, fromForge := errors.AsType[*forge.Error](err)
	rateLimited := fromForge && errors.Is(err, forge.ErrLimited)
	switch {
	case ctx.Err() != nil:
		return err
	case errors.Is(err, forge.ErrNotFound): // deleted meanwhile
		return nil
	case errors.Is(err, context.DeadlineExceeded): // the write missed its window
		return nil
	case rateLimited && failure.Wait > 0 && failure.Wait <= maxWait:
		return t.Pause(ctx, failure.Wait)
	case fromForge && failure.OutcomeUnknown():
		return t.Pause(ctx, 2*Lag) // it may have succeeded
	}
	return err
}

// create adds a comment. It overwrites nothing, so it needs no deadline.
func (t *Thread) create(ctx context.Context, body string) error {
	made, err := t.Forge.CreateComment(ctx, t.Number, body)
	if err != nil {
		return err
	}
	if t.created == nil {
		t.created = map[int64]forge.Comment{}
	}
	t.created[made.ID] = made
	t.author = made.Author
	return t.Pause(ctx, Lag)
}

// update replaces the existing comment with the wanted one, before the deadline of the read that found it.
func (t *Thread) update(ctx context.Context, readAt time.Time, existing, wanted note) error {
	ctx, cancel := context.WithDeadline(ctx, writeDeadline(readAt))
	defer cancel()
	takesOver := existing.by != wanted.by
	unsettled := readAt.Sub(t.takenOverAt) < settle // the read was too early to confirm the last takeover
	t.olderRunMayWrite = takesOver || unsettled
	written, err := t.Forge.UpdateComment(ctx, existing.ID, wanted.Body)
	t.editedAt = time.Now()
	if t.olderRunMayWrite {
		t.takenOverAt = t.editedAt
	}
	if errors.Is(err, forge.ErrNotFound) {
		delete(t.created, existing.ID)
	}
	if err != nil {
		return err
	}
	if t.isCreated(existing.ID) {
		t.created[existing.ID] = written
	}
	return nil
}

// awaitNextRead makes the wait that the next round of put would make after an edit: for other jobs to update the index, or for older runs.
// Waiting now saves the read before that wait, and a job's token has only 1,000 requests per hour. listed reports that the index needs no
// change for the edit.
func (t *Thread) awaitNextRead(ctx context.Context, listed, final bool) error {
	switch {
	case !listed:
		t.index.waited = true
		return t.jitter(ctx)
	case t.olderRunMayWrite && final:
		return t.awaitOlderRuns(ctx)
	}
	return nil
}

// writeDeadline returns the time by which a write must end if its read started at readAt. It allows at least half a window from
// now, so that a slow forge makes progress.
func writeDeadline(readAt time.Time) time.Time {
	deadline := readAt.Add(window)
	earliest := time.Now().Add(window / 2)
	if deadline.After(earliest) {
		return deadline
	}
	return earliest
}

// remove deletes comments that were read at readAt. Like every write, it must finish within writeDeadline of that read, because
// another run may change the comments after that.
func (t *Thread) remove(ctx context.Context, readAt time.Time, notes []note) error {
	writing, cancel := context.WithDeadline(ctx, writeDeadline(readAt))
	defer cancel()
	alreadyGone := false
	for _, n := range notes {
		err := t.delete(writing, n.ID)
		if errors.Is(err, forge.ErrNotFound) {
			alreadyGone = true
		} else if err != nil {
			return err
		}
	}
	if alreadyGone {
		return t.Pause(ctx, Lag) // the list is stale
	}
	return nil
}

func (t *Thread) delete(ctx context.Context, id int64) error {
	err := t.Forge.DeleteComment(ctx, id)
	if err == nil || errors.Is(err, forge.ErrNotFound) {
		delete(t.created, id)
	}
	return err
}

// isCreated reports whether this job created a comment.
func (t *Thread) isCreated(id int64) bool {
	_, ours := t.created[id]
	return ours
}

// createdFirst moves the comment that this job created to the front, so that it is kept and the others are deleted. It changes nothing if
// the newest comment is from another run.
func (t *Thread) createdFirst(notes []note, by Run) []note {
	i := slices.IndexFunc(notes, func(n note) bool { return n.by == by && t.isCreated(n.ID) })
	if i < 1 || notes[0].by != by {
		return notes
	}
	return slices.Concat(notes[i:i+1], notes[:i], notes[i+1:])
}

// madeBy returns the comments that this job created and no other run has overwritten.
func (t *Thread) madeBy(notes []note, by Run) []note {
	return slices.DeleteFunc(slices.Clone(notes), func(n note) bool { return n.by != by || !t.isCreated(n.ID) })
}
