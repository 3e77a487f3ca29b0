package comments

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/forge"
)

// keepIndex makes the index say what the comments say, and leaves the oldest one only.
func (t *Thread) keepIndex(ctx context.Context, p page) error {
	if !t.waited { // the last one of several jobs writes it for all
		t.waited = true
		return t.moment(ctx)
	}
	t.waited = false
	if len(p.indexes) == 0 {
		return t.create(ctx, p.index())
	}
	if !p.trueIndex() {
		written, err := t.Forge.UpdateComment(ctx, p.indexes[0].ID, p.index())
		if err == nil {
			t.index, t.indexed = written, time.Now()
			if t.isCreated(written.ID) {
				t.created[written.ID] = written
			}
		}
		return err
	}
	for _, spare := range p.indexes[1:] {
		if err := t.delete(ctx, spare.ID); err != nil && !errors.Is(err, forge.ErrNotFound) {
			return err
		}
	}
	return nil
}

// shows tells whether a list has the index that this job has just written, so that it can be judged by it.
func (t *Thread) shows(p page) bool {
	return time.Since(t.indexed) >= Lag || slices.ContainsFunc(p.indexes, func(c forge.Comment) bool {
		return c.ID == t.index.ID && normal(c.Body) == normal(t.index.Body)
	})
}

func (t *Thread) moment(ctx context.Context) error {
	return t.Pause(ctx, time.Duration(rand.Int64N(int64(Lag)))) //nolint:gosec // no secret
}

// indexed tells whether the index is as it should be. A single environment needs none.
func (p page) indexed() bool {
	if len(p.indexes) == 0 {
		return len(p.current()) < 2
	}
	return len(p.indexes) == 1 && p.trueIndex()
}

// trueIndex tells whether the oldest index says what the comments say.
func (p page) trueIndex() bool {
	head, _, _ := strings.Cut(p.index(), "\n")
	return strings.HasPrefix(normal(p.indexes[0].Body), head+"\n")
}

// index is the text of the index: a line an environment, as far as a comment goes.
func (p page) index() string {
	var b strings.Builder
	b.WriteString("### Environments\n\n")
	current := p.current()
	for i, n := range current {
		row := "- " + n.line
		if n.URL != "" {
			row += " · [details](" + n.URL + ")"
		}
		if b.Len()+len(row) > Limit-reserve {
			fmt.Fprintf(&b, "- and %d more\n", len(current)-i)
			break
		}
		b.WriteString(row + "\n")
	}
	return indexMark + digest(b.String()) + markSuffix + b.String()
}
