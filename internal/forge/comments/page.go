package comments

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/forge"
)

// Limit is the size of a comment that every forge takes, in bytes.
const Limit = 65_536

// The marks in a comment's text. Markdown shows none of them.
const (
	markPrefix  = "<!-- gitopsctr:"
	neutralMark = "<!-- gitopsctr;" // of the same length, so that limits hold
	markSuffix  = " -->\n"
	noteMark    = markPrefix + "plan "
	indexMark   = markPrefix + "index "
	beforeMark  = "\n" + markPrefix + "before" + markSuffix
)

// Inert takes our marks out of a text that quotes foreign output.
func Inert(text string) string { return strings.ReplaceAll(text, markPrefix, neutralMark) }

// normal is a body as we wrote it: some forges store other line breaks, or trim it.
func normal(body string) string {
	return strings.TrimRight(strings.ReplaceAll(body, "\r\n", "\n"), "\n") + "\n"
}

// A note is the comment of one environment.
type note struct {
	forge.Comment
	key  string
	by   Run
	line string
	// digest is of the text as we wrote it. Forges change white space, so what they return is not compared.
	digest string
}

// noteFor is the note that says a text. Its mark's values are escaped, so that none can end the mark.
func noteFor(t Text, text string) note {
	n := note{key: t.Key, by: t.By, line: t.Line, digest: digest(t.Line + text)}
	values := url.Values{
		"key": {n.key}, "sha": {n.by.SHA}, "run": {strconv.FormatInt(n.by.ID, 10)},
		"attempt": {strconv.FormatInt(n.by.Attempt, 10)}, "line": {n.line}, "digest": {n.digest},
	}
	n.Body = noteMark + values.Encode() + markSuffix + text
	return n
}

func digest(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text)))[:16] }

// earlier is the text below the mark and below a notice that it is outdated.
func (n note) earlier() string {
	_, text, _ := strings.Cut(normal(n.Body), markSuffix)
	if _, before, found := strings.Cut(text, beforeMark); found {
		return before
	}
	return text
}

// noteOf reads a comment; false when it is none of ours.
func noteOf(c forge.Comment) (note, bool) {
	rest, ours := strings.CutPrefix(normal(c.Body), noteMark)
	head, _, closed := strings.Cut(rest, markSuffix)
	values, err := url.ParseQuery(head)
	if !ours || !closed || err != nil || values.Get("key") == "" {
		return note{}, false
	}
	run, runErr := strconv.ParseInt(values.Get("run"), 10, 64)
	attempt, attemptErr := strconv.ParseInt(values.Get("attempt"), 10, 64)
	return note{Comment: c, key: values.Get("key"), by: Run{values.Get("sha"), run, attempt}, line: values.Get("line"),
		digest: values.Get("digest")}, runErr == nil && attemptErr == nil
}

// A page is what there is of ours on a pull request.
type page struct {
	notes   []note          // by key; of one key the newest run's first, and of one run the oldest
	indexes []forge.Comment // oldest first
}

func pageOf(all []forge.Comment) page {
	var p page
	for _, c := range all {
		if n, ok := noteOf(c); ok {
			p.notes = append(p.notes, n)
		} else if strings.HasPrefix(normal(c.Body), indexMark) {
			p.indexes = append(p.indexes, c)
		}
	}
	slices.SortFunc(p.notes, func(a, b note) int {
		return cmp.Or(cmp.Compare(a.key, b.key), cmp.Compare(b.by.ID, a.by.ID),
			cmp.Compare(b.by.Attempt, a.by.Attempt), cmp.Compare(a.ID, b.ID))
	})
	slices.SortFunc(p.indexes, func(a, b forge.Comment) int { return cmp.Compare(a.ID, b.ID) })
	return p
}

func (p page) keep(ours func(forge.Comment) bool) page {
	p.notes = slices.DeleteFunc(p.notes, func(n note) bool { return !ours(n.Comment) })
	p.indexes = slices.DeleteFunc(p.indexes, func(c forge.Comment) bool { return !ours(c) })
	return p
}

// of are the comments with a key, that of the newest run first.
func (p page) of(key string) []note {
	from := slices.IndexFunc(p.notes, func(n note) bool { return n.key == key })
	if from < 0 {
		return nil
	}
	to := from
	for to < len(p.notes) && p.notes[to].key == key {
		to++
	}
	return p.notes[from:to:to]
}

// current are the newest comments, one a key.
func (p page) current() []note {
	return slices.CompactFunc(slices.Clone(p.notes), func(a, b note) bool { return a.key == b.key })
}
