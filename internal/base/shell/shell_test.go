package shell

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestCommands(t *testing.T) {
	t.Parallel()
	const script = "A='a b' make \\\n \"$B\"/c > log # make test\n(cd web; cd $DIR; echo `date`)\nf() {\ncat <<EOF\nx; y\nEOF\n}"
	want := []Command{
		{Args: []string{"make", "$B/c"}, Words: []string{"a b", "make", "$B/c", "log"}, Dir: "."},
		{Dir: "."},
		{Args: []string{"cd", "web"}, Words: []string{"cd", "web"}, Dir: "."},
		{Args: []string{"cd", "$DIR"}, Words: []string{"cd", "$DIR"}, Dir: "web"},
		{Args: []string{"echo", "$(date)"}, Words: []string{"echo", "$(date)"}, Dir: "web"},
		{Args: []string{"date"}, Words: []string{"date"}, Dir: "web", Substituted: true},
		{Dir: ".", Defines: true},
		{Dir: "."},
		{Args: []string{"cat"}, Words: []string{"cat", "EOF", "x; y\n"}, Dir: "."},
	}
	if diff := cmp.Diff(want, Commands(Parse(script))); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}

func TestRejectedTextHidesNoCommand(t *testing.T) {
	t.Parallel()
	for name, text := range map[string]string{
		"a workflow's expression": `echo "${{ secrets.A }}"`,
		"a template":              "{{ if (eq .a 1) }}\n{{ end }}",
		"Python":                  "def main(a):\n    '''Don't.'''\n    for b in a:\n        print(f\"{b}\")",
		"a Dockerfile":            "RUN if true; then a; fi\nCMD [\"a\"]",
		"zsh":                     "print ${(j:,:)a} *(.N) =(ls)",
		"an open quote":           "echo 'a",
		"an open block":           "if a; then",
		"an open here-document":   "cat <<EOF",
		"stray operators":         "; | && ;; > \n) } ]] !\nfunction\nlet",
		"invalid UTF-8":           "echo \xff",
	} {
		var programs []string
		for _, c := range Commands(Parse("first\n" + text + "\nlast\n")) {
			programs = append(programs, c.Args[:min(1, len(c.Args))]...)
		}
		if !slices.Contains(programs, "first") || !slices.Contains(programs, "last") {
			t.Errorf("%s: want the commands first and last, got %q", name, programs)
		}
	}
}

func TestParseDropsTheRestOfATextWithTooManyErrors(t *testing.T) {
	t.Parallel()
	want := []Command{{Args: []string{"first"}, Words: []string{"first"}, Dir: "."}}
	if diff := cmp.Diff(want, Commands(Parse("first\n"+strings.Repeat(")\n", 2000)+"last"))); diff != "" {
		t.Errorf("(-want +got):\n%s", diff)
	}
}
