package reason

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
)

// Separator joins the reasons of a List.
const Separator = "; "

// itemSeparator joins names, and the reasons that $items stands for.
const itemSeparator = ", "

// A voice selects a column of wordings.
type voice int

const (
	stored voice = iota
	onTerminal
	inAnnotation
	onPage
)

// code marks text as code, which only a page has.
func (v voice) code(text string) string {
	if v != onPage {
		return text
	}
	return "`" + text + "`"
}

// in returns the words of a voice. A voice without its own has those of the one before it.
func (w wording) in(v voice) string {
	return cmp.Or([]string{w.page, w.forge, w.plain, w.text}[onPage-v:]...)
}

// String returns the text that is stored, logged and printed as JSON.
func (l List) String() string { return l.join(stored, Separator) }

// Plain returns the words for a terminal, in which "receipt is stale: db" is "waits for db". stopped may be nil.
func (l List) Plain(stopped Stopped) string {
	var texts []string
	for _, clause := range l.clauses(onTerminal, stopped) {
		texts = append(texts, clause.Text)
	}
	return strings.Join(texts, Separator)
}

// Quoted is Plain for a list inside another sentence, where a wait keeps its stored text.
func (l List) Quoted() string { return l.join(onTerminal, Separator) }

// A Clause is a Reason with its words.
type Clause struct {
	Reason
	Text string
}

// OnPage returns the reasons that a page shows, with their words. Backticks enclose code, unless the reason is Opaque.
func (l List) OnPage() []Clause { return l.shown(onPage) }

// InAnnotation returns the reasons that an annotation shows, with their words.
func (l List) InAnnotation() []Clause { return l.shown(inAnnotation) }

func (l List) shown(v voice) []Clause {
	return slices.DeleteFunc(l.clauses(v, nil), func(c Clause) bool { return wordings[c.Kind].restated })
}

// clauses words a list for a reader. Several values of one producer make one wait.
func (l List) clauses(v voice, stopped Stopped) (clauses []Clause) {
	for _, r := range l {
		text := r.text(v)
		if r.Wait.needsOnlyProducer() {
			text = r.Wait.producerText(v, stopped)
		}
		repeated := r.WaitsForProducer() && slices.ContainsFunc(clauses, func(c Clause) bool { return c.Text == text })
		if !repeated {
			clauses = append(clauses, Clause{r, text})
		}
	}
	return clauses
}

func (l List) join(v voice, separator string) string {
	texts := make([]string, len(l))
	for i, r := range l {
		texts[i] = r.text(v)
	}
	return strings.Join(texts, separator)
}

func (r Reason) text(v voice) string {
	return os.Expand(wordings[r.Kind].in(v), func(name string) string { return r.fact(name, v) })
}

// fact returns the text of the fact that a wording names.
func (r Reason) fact(name string, v voice) string {
	switch name {
	case "unit":
		return r.Unit
	case "names":
		return strings.Join(r.Names, itemSeparator) + r.Unlisted()
	case "ref":
		return r.Ref
	case "file":
		return r.File
	case "from":
		return r.From
	case "to":
		return r.To
	case "versions":
		return r.versions(v)
	case "uid":
		return r.UID
	case "generation":
		return strconv.FormatInt(r.Generation, 10)
	case "detail":
		return r.Detail
	case "causes":
		return r.Causes.join(v, Separator)
	case "items":
		return r.Causes.join(v, itemSeparator)
	case "command":
		return r.Remedy.Command()
	case "wait":
		return r.Wait.causeText(v)
	}
	return r.Lease.fact(name)
}

// versions words the move from one version or image to another. The stored text has whole images, because Masked would not recognize a
// part of a secret.
func (r Reason) versions(v voice) string {
	from, to := ShortImage(r.From), ShortImage(r.To)
	if v == stored || from == to {
		from, to = r.From, r.To
	}
	return from + " -> " + to
}

// ShortImage returns the last element of an image's path, with its tag and an abbreviated digest: "web@1f7829d19124".
func ShortImage(image string) string {
	label, digest, pinned := strings.Cut(path.Base(image), "@sha256:")
	if !pinned {
		return label
	}
	return fmt.Sprintf("%s@%.12s", label, digest)
}

// Unlisted returns the words that follow the Names for those that are only counted, or "".
func (r Reason) Unlisted() string {
	if r.More == 0 {
		return ""
	}
	return fmt.Sprintf(" and %d more", r.More)
}
