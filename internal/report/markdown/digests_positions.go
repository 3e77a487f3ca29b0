package markdown

import (
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lazyregexp"
	"github.com/gitopsctr/gitopsctr/internal/report/plantext"
)

var (
	// textHunk matches the heading of a hunk below a map of strings, which is therefore inside a multi-line text.
	textHunk = lazyregexp.New(`^@@ .* @@ (data|.*\.annotations)\.`)
	// textStart matches the first line of a heredoc or a JSON text that Terraform updates, and captures its indentation.
	textStart = lazyregexp.New(`^( +)~ .*(<<-EOT|jsonencode\()( # .*)?$`)
	// unknownEnd matches the line with which Terraform closes such a text if its new value is unknown.
	unknownEnd = lazyregexp.New(`^ +(EOT|\)) -> \(known after apply\)`)
	// hiddenElements matches Terraform's count of the elements that it omits from a list.
	hiddenElements = lazyregexp.New(`^ +# \(\d+ unchanged elements? hidden\)$`)
)

// positionsInTexts returns the facts that locate a block's changes within multi-line texts. The changed lines alone do not, because two
// sections of a file or two statements of a policy can have equal lines.
func positionsInTexts(b plantext.Block) (positions []string) {
	inTextHunk := false
	for i, line := range b.Lines {
		if line.Mark == plantext.Hunk {
			inTextHunk = textHunk.MatchString(line.Text)
		}
		if inTextHunk {
			positions = append(positions, line.Text)
		} else if m := textStart.FindStringSubmatch(line.Text); m != nil {
			positions = append(positions, changedLineNumbers(b.Lines[i+1:], m[1]+"   ")...)
		}
	}
	return positions
}

// changedLineNumbers returns the numbers of the changed lines of a text in Terraform's plan, and the notes that count omitted elements.
// The text ends before the first line without its indentation. An old text that becomes unknown has none.
func changedLineNumbers(lines []plantext.Line, indent string) (numbers []string) {
	end := slices.IndexFunc(lines, func(l plantext.Line) bool { return l.Text != "" && !strings.HasPrefix(l.Text, indent) })
	if end < 0 || unknownEnd.MatchString(lines[end].Text) {
		return nil
	}
	for i, line := range lines[:end] {
		if line.Mark != plantext.Context {
			numbers = append(numbers, strconv.Itoa(i))
		} else if hiddenElements.MatchString(line.Text) {
			numbers = append(numbers, line.Text)
		}
	}
	return numbers
}
