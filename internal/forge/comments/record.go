package comments

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/forge"
)

// RecordLimit is the maximum size of Text.Record, in bytes.
const RecordLimit = 28_000

const recordMark = "\n" + markPrefix + "record "

// ErrNoRecord is wrapped by every error that explains why a pull request has no valid review record.
var ErrNoRecord = errors.New("no valid plan record")

// jobAuthors are the accounts that a job's own token writes as. Other bots may repeat text from anyone.
var jobAuthors = []string{"github-actions[bot]", "gitea-actions", "forgejo-actions"}

// render returns the text in at most limit bytes, followed by its record.
func (t Text) render(number, limit int) string {
	return t.withRecord(number, Escape(t.Body(t.bodyLimit(number, limit))))
}

// bodyLimit returns the part of a limit that the record leaves for the body.
func (t Text) bodyLimit(number, limit int) int { return limit - len(t.withRecord(number, "")) }

// withRecord appends the base branch and the record to a body, if the text has a record.
func (t Text) withRecord(number int, body string) string {
	if t.Record == "" {
		return body
	}
	if t.Base != "" {
		body += baseLine(t.Base)
	}
	return body + record{commit: t.By.SHA, data: t.Record}.line(number, t.Key, body)
}

// A record is a packed review record, and the head commit that was planned.
type record struct{ commit, data string }

// line returns the hidden line that stores the record below the visible plan.
func (r record) line(number int, key, plan string) string {
	return recordMark + strings.Join([]string{r.commit, checksum(number, key, r.commit, plan, r.data), r.data}, " ") + markSuffix
}

// parseRecord reads the text that follows recordMark, and reports whether its checksum matches the visible plan.
func parseRecord(number int, key, plan, line string) (r record, valid bool) {
	fields := strings.Fields(strings.TrimSuffix(line, markSuffix))
	if len(fields) != 3 {
		return record{}, false
	}
	r = record{commit: fields[0], data: fields[2]}
	return r, fields[1] == checksum(number, key, r.commit, plan, r.data)
}

// checksum ties a record to the visible plan, and to its pull request, key and commit. It ignores white space, which forges
// change.
func checksum(number int, key, head, body, data string) string {
	visible := strings.Join(strings.Fields(string([]rune(body))), " ") // invalid UTF-8 is replaced as in a JSON request
	return digest(fmt.Sprintf("%d\n%s\n%s\n%s\n%s", number, key, head, data, visible))
}

// Trusted lists the accounts that may write review records, besides a job's own token. A review record is the machine-readable form of a
// plan, hidden in the plan's comment. After the merge, a deployment compares its own plan with the record, so a forged record would pass
// off changes as reviewed.
type Trusted []string

func (t Trusted) includes(login string) bool {
	return login != "" && (slices.Contains(jobAuthors, login) || slices.Contains(t, login))
}

// Record returns the review record of the newest plan comment with the key and a trusted author, and that comment. The plan must
// be for the commit that was merged. The caller must also check the comment's editors with CheckEditors.
func (t Trusted) Record(pull forge.Merge, all []forge.Comment, key string) (string, forge.Comment, error) {
	notes := pageOf(all).keep(func(c forge.Comment) bool { return t.includes(c.Author) }).of(key)
	notes = slices.DeleteFunc(notes, func(n note) bool { return !n.hasPlan() }) // outcomes that another token posted
	if len(notes) == 0 {
		return "", forge.Comment{}, fmt.Errorf("%w: it has no plan comment by a trusted author", ErrNoRecord)
	}
	data, err := notes[0].record(pull.Number, pull.Head)
	return data, notes[0].Comment, err
}

// CheckEditors returns an error if an editor of a plan comment is not trusted.
func (t Trusted) CheckEditors(editors []string) error {
	for _, editor := range editors {
		if !t.includes(editor) {
			return fmt.Errorf("%w: its plan comment was edited by %s", ErrNoRecord, cmp.Or(editor, "an unknown account"))
		}
	}
	return nil
}

// record returns the note's review record. It checks that the record matches the visible plan and is for the commit head.
func (n note) record(number int, head string) (string, error) {
	body, line, found := strings.Cut(n.withoutOutcome().earlier(), recordMark)
	if !found {
		return "", fmt.Errorf("%w: its plan failed, is missing or ran without reviewed-plan", ErrNoRecord)
	}
	r, valid := parseRecord(number, n.key, body, line)
	if !valid {
		return "", fmt.Errorf("%w: its plan comment was edited", ErrNoRecord)
	}
	if r.commit != head {
		return "", fmt.Errorf("%w: its plan is for commit %.12s, but %.12s was merged", ErrNoRecord, r.commit, head)
	}
	return r.data, nil
}
