// Package comments keeps what jobs write on one pull request: one comment per environment, and an index if there are several.
//
// A forge has no compare-and-swap for comments, and the jobs of a matrix write at the same moment. So nothing is shared that
// could be lost: each environment has a comment of its own, which only its own jobs write. The index is derived from the other
// comments alone; whoever writes it reads them all again afterwards, so the last one to write it leaves it true.
//
// Two runs for the same environment can still meet, an older and a newer one. Between them the room uses timed mutual exclusion
// (Fischer's algorithm): a write follows its read within a bounded time or not at all. A run that took the comment over
// looks again when every write that was under way then has arrived.
//
// It refuses to know what the texts say.
package comments

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/forge"
)

// Forge is what the room needs of a forge.
type Forge interface {
	// Login is the user that the token belongs to, "" when it belongs to none.
	Login(ctx context.Context) (string, error)
	Comments(ctx context.Context, number int) ([]forge.Comment, error)
	CreateComment(ctx context.Context, number int, body string) (forge.Comment, error)
	UpdateComment(ctx context.Context, id int64, body string) (forge.Comment, error)
	DeleteComment(ctx context.Context, id int64) error
}

// A Run is the workflow's run that made a text. Later ones have greater numbers.
type Run struct {
	SHA         string // of the commit that the text is about
	ID, Attempt int64
}

func (r Run) after(other Run) bool {
	return r.ID > other.ID || r.ID == other.ID && r.Attempt > other.Attempt
}

// A Text is what one run has to say of one environment.
type Text struct {
	// Key tells the comments of a pull request apart.
	Key string
	By  Run
	// Line is the text in one line of Markdown, for the index.
	Line string
	// Body makes the text in at most limit bytes.
	Body func(limit int) string
	// Record is hidden data without white space, or ""; see Thread.Record.
	Record string

	outcome bool // it goes below the plan
}

// An OutdatedError tells that a newer run has reported already.
type OutdatedError struct{ By Run }

func (e *OutdatedError) Error() string {
	return fmt.Sprintf("run %d (attempt %d) for commit %.12s has reported already", e.By.ID, e.By.Attempt, e.By.SHA)
}

// The times of the protocol. settle is longer than window and the time that a request needs to arrive.
const (
	window = 5 * time.Second  // from the start of a read to the end of the write that is based on it
	settle = 10 * time.Second // after it nothing is under way that was based on an older read
	tries  = 60

	maxFaults = 5           // of the forge
	maxWait   = time.Minute // that the forge asks for
)

// Lag is how long the lists of forges may not have what was created.
const Lag = 2 * time.Second

// reserve is the room that a plan leaves for the mark, the notice that it is outdated and the outcome, in bytes.
const reserve = 5_000

// A Thread is the conversation of one pull request, as one job writes to it. It is for one goroutine at a time.
type Thread struct {
	Forge  Forge
	Number int
	// Recreate posts a new comment at the end of the talk instead of updating the old one.
	Recreate bool
	// Pause waits.
	Pause func(ctx context.Context, d time.Duration) error

	login   *string
	author  string                  // of what it created: so a token learns whose it is that may not ask
	created map[int64]forge.Comment // by this job. That a list does not have one says little: lists lag
	wrote   time.Time               // when the job last wrote over a comment
	taken   time.Time               // when it last wrote over another run's text
	unsure  bool                    // an older run may write yet
	waited  bool                    // for somebody else's index
	index   forge.Comment           // as the job last wrote over it
	indexed time.Time               // when
}

// Begin marks the comment of an earlier run as outdated, if there is one: nobody takes it for a plan of the newest commit, even
// when this run fails or is cancelled. line replaces its line in the index, notice is the Markdown that is put above its text.
func (t *Thread) Begin(ctx context.Context, key string, by Run, line, notice string) error {
	_, err := t.put(ctx, Text{Key: key, By: by, Line: line}, func(standing note, limit int) string {
		earlier := standing.earlier()
		if len(notice)+len(earlier) > limit+reserve/2 {
			earlier = ""
		}
		return notice + beforeMark + earlier
	})
	return err
}

// Put brings the text into the environment's comment and returns that one's address. An *OutdatedError tells that a newer run was
// first; then nothing of this one stays.
func (t *Thread) Put(ctx context.Context, text Text) (string, error) {
	return t.put(ctx, text, nil)
}

// put writes until a look at the comments finds everything as it should be. With begin it makes its text of a comment that is
// there, creates none, and leaves the last look to the call that follows.
func (t *Thread) put(ctx context.Context, text Text, begin func(standing note, limit int) string) (string, error) {
	limit := Limit - reserve
	own, faults := note{}, 0
	for range tries {
		read := time.Now()
		page, err := t.read(ctx)
		if err != nil {
			return "", err
		}
		notes := page.of(text.Key)
		if text.outcome {
			notes = t.recordFirst(notes, text.By)
		}
		if t.Recreate && begin == nil {
			notes = t.createdFirst(notes, text.By)
		}
		var standing *note
		if len(notes) > 0 {
			standing = &notes[0]
		}
		if begin != nil && (standing == nil || own.Body == "" && standing.by == text.By) {
			return "", nil
		}
		if text.outcome {
			own = withOutcome(notes, text, limit)
		} else if own.Body == "" {
			if begin != nil {
				own = noteFor(text, begin(*standing, limit))
			} else {
				own = noteFor(text, text.render(t.Number, limit))
			}
		}
		var late []note // comments of this job's that a newer run has overtaken
		if standing != nil && standing.by.after(text.By) {
			if late = t.madeBy(notes, text.By); len(late) == 0 {
				return "", &OutdatedError{standing.by}
			}
		}
		switch {
		case late != nil:
			err = t.remove(ctx, read, late)
		case standing == nil, t.Recreate && begin == nil && !t.isCreated(standing.ID):
			err = t.create(ctx, own.Body)
		case standing.digest != own.digest && time.Since(t.wrote) < Lag: // the list may lag behind
			t.wrote = time.Time{}
			err = t.Pause(ctx, Lag)
		case standing.digest != own.digest:
			err = t.update(ctx, read, *standing, own)
		case len(notes) > 1:
			err = t.remove(ctx, read, notes[1:])
		case !t.shows(page): // the list lags behind; another job's index may be right there and wrong now
			t.indexed = time.Time{}
			err = t.Pause(ctx, Lag)
		case !page.indexed():
			err = t.keepIndex(ctx, page)
		case t.unsure && begin == nil:
			t.unsure = false
			err = t.Pause(ctx, settle-time.Since(t.taken))
		default:
			return standing.URL, nil
		}
		if errors.Is(err, forge.ErrInvalid) && limit > Limit/2 { // the forge counts in another way
			limit, own, err = Limit/2, note{}, nil
		}
		if err != nil {
			if faults++; faults > maxFaults {
				return "", err
			}
		}
		if err = t.bear(ctx, err); err != nil {
			return "", err
		}
	}
	return "", errors.New("another run with the same token keeps changing it")
}

// bear waits after a fault that passes; the next look at the comments shows what became of the request.
func (t *Thread) bear(ctx context.Context, err error) error {
	var refused *forge.Error
	switch {
	case err == nil, ctx.Err() != nil:
		return err
	case errors.Is(err, forge.ErrNotFound): // deleted by somebody in between
		return nil
	case errors.Is(err, context.DeadlineExceeded): // the write came too late to be based on its read
		return nil
	case errors.As(err, &refused) && errors.Is(err, forge.ErrLimited) && refused.Wait > 0 && refused.Wait <= maxWait:
		return t.Pause(ctx, refused.Wait)
	case errors.As(err, &refused) && refused.Unknown():
		return t.Pause(ctx, 2*Lag) // it may have been done nevertheless
	}
	return err
}

// create adds a comment. It stands for itself, so it needs no window.
func (t *Thread) create(ctx context.Context, body string) error {
	made, err := t.Forge.CreateComment(ctx, t.Number, body)
	if err != nil {
		return err
	}
	if t.created == nil {
		t.created = map[int64]forge.Comment{}
	}
	t.created[made.ID], t.author = made, made.Author
	return t.Pause(ctx, Lag)
}

// update writes over a comment, as long as what was read of it can be relied on. Where reading alone took longer the write gets
// a little time nevertheless: on such a forge nothing would ever be written.
func (t *Thread) update(ctx context.Context, read time.Time, standing, own note) error {
	ctx, cancel := context.WithDeadline(ctx, latest(read.Add(window), time.Now().Add(window/2)))
	defer cancel()
	t.unsure = standing.by != own.by || read.Sub(t.taken) < settle
	written, err := t.Forge.UpdateComment(ctx, standing.ID, own.Body)
	t.wrote = time.Now()
	if t.unsure {
		t.taken = t.wrote
	}
	if t.isCreated(standing.ID) {
		switch {
		case err == nil:
			t.created[standing.ID] = written
		case errors.Is(err, forge.ErrNotFound):
			delete(t.created, standing.ID)
		}
	}
	return err
}

func latest(a, b time.Time) time.Time {
	if a.After(b) {
		return a
	}
	return b
}

func (t *Thread) remove(ctx context.Context, read time.Time, notes []note) error {
	writing, cancel := context.WithDeadline(ctx, latest(read.Add(window), time.Now().Add(window/2)))
	defer cancel()
	gone := false
	for _, n := range notes {
		err := t.delete(writing, n.ID)
		if gone = gone || errors.Is(err, forge.ErrNotFound); err != nil && !errors.Is(err, forge.ErrNotFound) {
			return err
		}
	}
	if gone {
		return t.Pause(ctx, Lag) // the list shows what is not there any more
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

func (t *Thread) isCreated(id int64) bool {
	_, ours := t.created[id]
	return ours
}

// createdFirst puts what this job created before the run's other comments, so that these go.
func (t *Thread) createdFirst(notes []note, by Run) []note {
	i := slices.IndexFunc(notes, func(n note) bool { return n.by == by && t.isCreated(n.ID) })
	if i < 1 || notes[0].by != by {
		return notes
	}
	return slices.Concat(notes[i:i+1], notes[:i], notes[i+1:])
}

// madeBy are the comments that this job created and that still say what its run said.
func (t *Thread) madeBy(notes []note, by Run) []note {
	return slices.DeleteFunc(slices.Clone(notes), func(n note) bool { return n.by != by || !t.isCreated(n.ID) })
}

// read lists the comments of ours, by our mark and by who wrote them: anybody may write the mark.
func (t *Thread) read(ctx context.Context) (page, error) {
	all, err := t.Forge.Comments(ctx, t.Number)
	if err != nil {
		return page{}, err
	}
	for id, c := range t.created {
		if !slices.ContainsFunc(all, func(c forge.Comment) bool { return c.ID == id }) {
			all = append(all, c)
		}
	}
	p := pageOf(all)
	if t.login == nil && len(p.notes)+len(p.indexes) > 0 {
		login, err := t.Forge.Login(ctx)
		if err != nil {
			return page{}, err
		}
		t.login = &login
	}
	return p.keep(func(c forge.Comment) bool {
		if forge.WroteIt(c.Author, c.Bot, *t.login) {
			return true
		}
		return t.author != "" && t.author == c.Author
	}), nil
}
