package comments

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/forge"
)

// RecordLimit is the share of a comment that Text.Record may take, in bytes.
const RecordLimit = 28_000

const recordMark = "\n" + markPrefix + "record "

// ErrNoRecord marks the reasons why a pull request has no valid record.
var ErrNoRecord = errors.New("no valid plan record")

// jobAuthors are the accounts that a job's own token writes as. Other bots may repeat text from anyone.
var jobAuthors = []string{"github-actions[bot]", "gitea-actions", "forgejo-actions"}

// render returns the text in at most limit bytes, followed by its record.
func (t Text) render(number, limit int) string {
	if t.Record == "" {
		return Escape(t.Body(limit))
	}
	line := func(body string) string {
		return recordMark + strings.Join([]string{t.By.SHA, checksum(number, t.Key, t.By.SHA, body, t.Record), t.Record}, " ") + markSuffix
	}
	body := Escape(t.Body(limit - len(line(""))))
	return body + line(body)
}

// checksum ties a record to the visible plan and to its place. It ignores white space, which forges change.
func checksum(number int, key, head, body, record string) string {
	visible := strings.Join(strings.Fields(string([]rune(body))), " ") // invalid UTF-8 is replaced as in a JSON request
	return digest(fmt.Sprintf("%d\n%s\n%s\n%s\n%s", number, key, head, record, visible))
}

// An EditHistory lists the accounts that have edited a comment.
type EditHistory interface {
	CommentEditors(ctx context.Context, c forge.Comment) ([]string, error)
}

// Record returns the record of the newest plan under a key. The comment must be for the given head commit, and only
// a job's own token or one of the authors may have written or edited it.
func (t *Thread) Record(ctx context.Context, history EditHistory, key, head string, authors ...string) (string, error) {
	all, err := t.Forge.Comments(ctx, t.Number)
	if err != nil {
		return "", err
	}
	trusted := func(login string) bool {
		return login != "" && slices.Contains(slices.Concat(jobAuthors, authors), login)
	}
	notes := pageOf(all).keep(func(c forge.Comment) bool { return trusted(c.Author) }).of(key)
	notes = slices.DeleteFunc(notes, func(n note) bool { return n.plan() == "" }) // outcomes that another token posted
	if len(notes) == 0 {
		return "", fmt.Errorf("%w: it has no plan comment by a trusted author", ErrNoRecord)
	}
	editors, err := history.CommentEditors(ctx, notes[0].Comment)
	if err != nil {
		return "", err
	}
	if others := slices.DeleteFunc(editors, trusted); len(others) > 0 {
		return "", fmt.Errorf("%w: its plan comment was edited by %s", ErrNoRecord, cmp.Or(others[0], "an unknown account"))
	}
	return notes[0].record(t.Number, head)
}

// record returns the note's record after checking it against the text.
func (n note) record(number int, head string) (string, error) {
	body, line, found := strings.Cut(n.withoutOutcome().earlier(), recordMark)
	switch fields := strings.Fields(strings.TrimSuffix(line, markSuffix)); {
	case !found:
		return "", fmt.Errorf("%w: its plan failed, is missing or ran without reviewed-plan", ErrNoRecord)
	case len(fields) != 3 || fields[1] != checksum(number, n.key, fields[0], body, fields[2]):
		return "", fmt.Errorf("%w: its plan comment was edited", ErrNoRecord)
	case fields[0] != head:
		return "", fmt.Errorf("%w: its plan is for commit %.12s, but %.12s was merged", ErrNoRecord, fields[0], head)
	default:
		return fields[2], nil
	}
}
