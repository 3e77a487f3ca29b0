package scripts

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/testscript"
)

// cmdShown fails unless a file has the lines that a page shows, in their order. IDs, ages and what the page leaves out with … may differ.
// With -redraw, it first rewrites the page's outdated lines.
func cmdShown(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 3 {
		ts.Fatalf("usage: shown PAGE START FILE [OLD=NEW...]")
	}
	output := ts.ReadFile(args[2])
	excerpt := theBlock(ts, args, 3)
	current, err := refresh(excerpt, output)
	if err != nil {
		ts.Fatalf("%s: %v in %s:\n%s", args[0], err, args[2], output)
	}
	if current == excerpt {
		return
	}
	if !*redraw {
		ts.Fatalf("%s is outdated; run this test with -redraw (-page +output):\n%s\nin %s:\n%s", args[0], cmp.Diff(excerpt, current), args[2], output)
	}
	for _, arg := range args[3:] {
		placeholder, value, _ := strings.Cut(arg, "=")
		current = strings.ReplaceAll(current, value, placeholder)
	}
	rewriteExcerpt(ts, args[0], args[1], strings.ReplaceAll(current, ts.Getenv("WORK"), "…"))
}

// pageEdits serializes the scripts that rewrite a page.
var pageEdits sync.Mutex

func rewriteExcerpt(ts *testscript.TestScript, page, start, current string) {
	pageEdits.Lock()
	defer pageEdits.Unlock()
	file := filepath.Join(ts.Getenv("PROJECT"), filepath.FromSlash(page))
	text, outdated := ts.ReadFile(file), theBlock(ts, []string{page, start}, 2)
	if !strings.Contains(text, outdated) {
		ts.Fatalf("%s: commands interrupt this excerpt, so replace it by hand with:\n%s", page, current)
	}
	ts.Check(os.WriteFile(file, []byte(strings.Replace(text, outdated, current, 1)), 0o644))
}

// refresh returns an excerpt in which each line that the output lacks is replaced by the most similar line of the output.
func refresh(excerpt, output string) (string, error) {
	var current strings.Builder
	rest := strings.Split(output, "\n")
	for line := range strings.Lines(excerpt) {
		found := slices.IndexFunc(rest, lineLike(line).MatchString)
		if found < 0 {
			if found = mostSimilar(line, rest); found < 0 {
				return "", fmt.Errorf("the line %q is missing or out of order", strings.TrimSpace(line))
			}
			indent := line[:len(line)-len(strings.TrimLeft(line, " "))]
			line = indent + duration.ReplaceAllString(strings.TrimSpace(rest[found]), "…") + "\n"
		}
		current.WriteString(line)
		rest = rest[found+1:]
	}
	return current.String(), nil
}

// mostSimilar returns the index of the first candidate with the most words of a line, or -1 if none has more than a third of them.
func mostSimilar(line string, candidates []string) int {
	words := strings.Fields(line)
	best, most := -1, len(words)/3
	for i, candidate := range candidates {
		shared := 0
		for _, word := range words {
			if slices.Contains(strings.Fields(candidate), word) {
				shared++
			}
		}
		if shared > most {
			best, most = i, shared
		}
	}
	return best
}

var (
	duration = regexp.MustCompile(`\b\d+(\.\d+s|ms)\b`)
	changing = regexp.MustCompile(`[0-9a-f]{12,}|\b[0-9]+[smhd]\b|…|[ \t]+`)
)

// lineLike matches lines that differ from the given one in IDs, ages and widths of columns only.
func lineLike(line string) *regexp.Regexp {
	var b strings.Builder
	line = strings.TrimSpace(line)
	at := 0
	for _, m := range changing.FindAllStringIndex(line, -1) {
		b.WriteString(regexp.QuoteMeta(line[at:m[0]]))
		switch part := line[m[0]:m[1]]; {
		case strings.TrimSpace(part) == "":
			b.WriteString(`[ \t]+`)
		case part == "…":
			b.WriteString(`.*`)
		case len(part) >= 12:
			fmt.Fprintf(&b, `[0-9a-f]{%d}`, len(part))
		default:
			b.WriteString(`[0-9]+[smhd]`)
		}
		at = m[1]
	}
	return regexp.MustCompile(`(?m)^[ \t]*` + b.String() + regexp.QuoteMeta(line[at:]) + `[ \t]*$`)
}

func TestRefresh(t *testing.T) {
	t.Parallel()
	const output = "    PLAN     db: 1 to create\n    DONE     db: 1 created, 1.2s\n    NEXT     approve db:0123456789abcdef\n"
	tests := []struct{ name, excerpt, want string }{
		{"a current excerpt stays", "PLAN db: …\nNEXT approve db:fedcba9876543210\n", "PLAN db: …\nNEXT approve db:fedcba9876543210\n"},
		{"a reworded line is replaced", "PLAN db: …\n  DONE db: 1 added, …\n", "PLAN db: …\n  DONE     db: 1 created, …\n"},
		{"a shorter code is outdated", "NEXT approve db:0123456789ab\n", "NEXT     approve db:0123456789abcdef\n"},
		{"a line that is gone is an error", "RESULT CLEAN\n", ""},
		{"a changed order is an error", "NEXT …\nPLAN …\n", ""},
	}
	for _, tt := range tests {
		got, err := refresh(tt.excerpt, output)
		if wantError := tt.want == ""; tt.want != got || wantError != (err != nil) {
			t.Errorf("%s: want %q, got %q and error %v", tt.name, tt.want, got, err)
		}
	}
}
