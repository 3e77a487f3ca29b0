package scripts

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"golang.org/x/tools/txtar"
)

// root is the project's directory, where the pages are.
const root = "../.."

// applicationTutorial is the script of the second tutorial, which needs a cluster.
const applicationTutorial = "cluster/application.txtar"

// imagePage is the page that needs the container image, so test/e2e runs it.
const imagePage = "docs/installation.md"

// block is a piece of a page that a reader copies or compares: a fenced block, or one command of a command's examples.
type block struct {
	page     string // path below root
	language string // as behind the fence: sh, console, text, hcl…
	text     string
	skipped  string // why no test runs it, from "<!-- not run: WHY -->" above it
}

// covers tells whether a script means this block when it calls it by the beginning of one of its lines.
func (b block) covers(page, start string) bool {
	return b.page == page && (strings.HasPrefix(b.text, start) || strings.Contains(b.text, "\n"+start))
}

var (
	fenced  = regexp.MustCompile("(?ms)^ *(?:<!-- not run: ([^\n]+) -->\n+ *)?```([a-z]*)\n(.*?)^ *```$")
	indents = regexp.MustCompile(`(?m)^  `)
	prompt  = regexp.MustCompile(`(?m)^\$ `)
)

// blocksOf takes a page apart. YAML blocks come last, so that they hide no command with the same start. Pictures are left out.
func blocksOf(page, text string) []block {
	generated := strings.HasPrefix(page, "docs/reference/cli/")
	if generated {
		_, text, _ = strings.Cut(text, "### Examples\n")
		text, _, _ = strings.Cut(text, "### Options\n")
	}
	var blocks, documents []block
	for _, m := range fenced.FindAllStringSubmatch(text, -1) {
		b := block{page: page, skipped: m[1], language: m[2], text: m[3]}
		switch {
		case b.language == "mermaid":
		case b.language == "yaml":
			documents = append(documents, b)
		case generated:
			for command := range strings.SplitSeq(strings.ReplaceAll(indents.ReplaceAllString(b.text, ""), "\\\n  ", ""), "\n") {
				if command != "" {
					blocks = append(blocks, block{page: page, language: "sh", text: command})
				}
			}
		case b.language == "console":
			commands, shown := b, b
			commands.text, shown.text = "", ""
			for line := range strings.Lines(b.text) {
				if prompt.MatchString(line) {
					commands.text += prompt.ReplaceAllString(line, "")
				} else {
					shown.text += line
				}
			}
			if blocks = append(blocks, commands); shown.text != "" {
				blocks = append(blocks, shown)
			}
		default:
			if strings.HasPrefix(b.text, "  ") && b.language == "sh" {
				b.text = indents.ReplaceAllString(b.text, "") // it belongs to an item of a list
			}
			blocks = append(blocks, b)
		}
	}
	return append(blocks, documents...)
}

// allBlocks are those of the pages for people who use the program.
func allBlocks() ([]block, error) {
	var blocks []block
	err := filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		name := strings.TrimPrefix(filepath.ToSlash(path), root+"/")
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (strings.HasPrefix(name, ".") && path != root ||
			slices.Contains([]string{"docs/spec", "internal", "test", "examples/shop/web/node_modules"}, name)):
			return fs.SkipDir
		case filepath.Ext(name) != ".md":
			return nil
		}
		data, err := os.ReadFile(path)
		blocks = append(blocks, blocksOf(name, string(data))...)
		return err
	})
	return blocks, err
}

// cmdPage runs a block as a reader does who pastes it into a shell, but for what is replaced: names that stand for the reader's own.
func cmdPage(ts *testscript.TestScript, neg bool, args []string) {
	text := theBlock(ts, args, 2)
	command := []string{"bash", "-e", "-o", "pipefail", "-c", text}
	if ts.Getenv("PAGES_IN_TERMINAL") != "" {
		command = slices.Insert(command, 0, "in-terminal")
	}
	err := ts.Exec(command[0], command[1:]...)
	if (err != nil) != neg {
		ts.Fatalf("%s: %s: ended with %v", args[0], text, err)
	}
}

// cmdExamples runs all examples that the help of a command has. What is replaced has to be in one of them.
func cmdExamples(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 {
		ts.Fatalf("usage: examples COMMAND [OLD=NEW...]")
	}
	page := "docs/reference/cli/gitopsctr_" + args[0] + ".md"
	data, err := os.ReadFile(filepath.Join(ts.Getenv("PROJECT"), filepath.FromSlash(page)))
	ts.Check(err)
	all := ""
	for _, b := range blocksOf(page, string(data)) {
		text := b.text
		for _, arg := range args[1:] {
			name, value, _ := strings.Cut(arg, "=")
			text = strings.ReplaceAll(text, name, value)
		}
		ts.Logf("> %s", text)
		if err := ts.Exec("bash", "-e", "-o", "pipefail", "-c", text); err != nil {
			ts.Fatalf("the example of gitopsctr %s failed: %s: %v", args[0], text, err)
		}
		all += b.text
	}
	for _, arg := range args[1:] {
		if name, _, _ := strings.Cut(arg, "="); !strings.Contains(all, name) {
			ts.Fatalf("no example of gitopsctr %s has %q", args[0], name)
		}
	}
}

// cmdPaste writes a block into a file.
func cmdPaste(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 3 {
		ts.Fatalf("usage: paste PAGE START FILE [OLD=NEW...]")
	}
	ts.Check(os.WriteFile(ts.MkAbs(args[2]), []byte(theBlock(ts, args, 3)), 0o644))
}

// theBlock is the block that a command names by its page and the start of a line, with OLD=NEW of the arguments from the given one on.
func theBlock(ts *testscript.TestScript, args []string, replacements int) string {
	if len(args) < 2 {
		ts.Fatalf("a page and the start of a line of one of its blocks are needed")
	}
	data, err := os.ReadFile(filepath.Join(ts.Getenv("PROJECT"), filepath.FromSlash(args[0])))
	ts.Check(err)
	for _, b := range blocksOf(args[0], string(data)) {
		if !b.covers(args[0], args[1]) {
			continue
		}
		text := b.text
		for _, arg := range args[replacements:] {
			name, value, _ := strings.Cut(arg, "=")
			if !strings.Contains(text, name) {
				ts.Fatalf("%s: there is no %q in %s", args[0], name, text)
			}
			text = strings.ReplaceAll(text, name, value)
		}
		return text
	}
	ts.Fatalf("%s has no block with a line that begins with %q", args[0], args[1])
	return ""
}

// Lines of scripts that use one block, and all of a command.
var (
	call     = regexp.MustCompile(`(?m)^!? ?(?:page|paste|shown) (\S+) (?:'([^']*)'|(\S+))`)
	examples = regexp.MustCompile(`(?m)^examples (\S+)`)
)

// TestPagesAreRun: every block that people copy from a page, and every output that one shows, is tried by a script, or says why not.
func TestPagesAreRun(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("testdata/*/*.txtar")
	if err != nil {
		t.Fatal(err)
	}
	type use struct{ page, start string }
	uses := []use{{page: imagePage}}
	for _, file := range append(files, applicationTutorial) {
		script, err := txtar.ParseFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range call.FindAllStringSubmatch(string(script.Comment), -1) {
			uses = append(uses, use{m[1], m[2] + m[3]})
		}
		for _, m := range examples.FindAllStringSubmatch(string(script.Comment), -1) {
			uses = append(uses, use{"docs/reference/cli/gitopsctr_" + m[1] + ".md", ""})
		}
	}
	blocks, err := allBlocks()
	if err != nil {
		t.Fatal(err)
	}
	if len(blocks) == 0 {
		t.Fatal("found no code block in the manual")
	}
	skipped := 0
	for _, b := range blocks {
		used := slices.ContainsFunc(uses, func(u use) bool { return b.covers(u.page, u.start) })
		switch {
		case b.language == "yaml": // TestPagesShowValidDocuments and internal/cmd/cli check it
		case b.skipped != "" && used:
			t.Errorf("%s: a script runs this, so it needs no reason why not:\n%s", b.page, b.text)
		case b.skipped != "":
			skipped++
		case !used:
			t.Errorf("%s: no script of test/scripts/testdata runs or compares this:\n%s", b.page, b.text)
		}
	}
	if limit := 8; skipped > limit {
		t.Errorf("%d blocks are not run, more than %d", skipped, limit)
	}
}
