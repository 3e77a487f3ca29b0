package scripts

import (
	"flag"
	"fmt"
	"html"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/testscript"
)

var redraw = flag.Bool("redraw", false, "rewrite the manual's pictures of terminals and its excerpts of output")

// TestPictures checks that the manual's pictures of terminals show real output.
func TestPictures(t *testing.T) {
	t.Parallel()
	params := scriptParams(t)
	params.Dir = "pictures"
	params.Cmds["picture"] = cmdPicture
	testscript.Run(t, params)
}

// variesByRun matches commits, resource IDs and durations.
var variesByRun = regexp.MustCompile(`[0-9a-f-]{12,}|\b(\d+m ?)?[\d.]+m?s\b`)

// cmdPicture compares an SVG file with a picture of a command and of its screen, which is on standard output.
func cmdPicture(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: picture FILE COMMAND")
	}
	file := filepath.Join(ts.Getenv("PROJECT"), args[0])
	picture, err := drawTerminal(args[1], ts.ReadFile("stdout"))
	ts.Check(err)
	if *redraw {
		ts.Check(os.WriteFile(file, []byte(picture), 0o644))
	}
	if diff := cmp.Diff(variesByRun.ReplaceAllString(ts.ReadFile(file), "…"), variesByRun.ReplaceAllString(picture, "…")); diff != "" {
		ts.Fatalf("%s is outdated; run GITOPSCTR_TESTS=long go test -tags light ./test/scripts -run TestPictures -redraw (-file +screen):\n%s", args[0], diff)
	}
}

// The measures of a picture, in pixels.
const (
	margin      = 14
	lineHeight  = 19
	columnWidth = 8.5
)

var colourSequence = regexp.MustCompile(`\x1b\[[\d;]*m`)

// colourTags turns the program's escape sequences into SVG.
var colourTags = strings.NewReplacer(
	"\x1b[1m", `<tspan font-weight="bold">`,
	"\x1b[2m", `<tspan fill="#8b949e">`,
	"\x1b[1;31m", `<tspan fill="#ff7b72" font-weight="bold">`,
	"\x1b[1;32m", `<tspan fill="#7ee787" font-weight="bold">`,
	"\x1b[1;33m", `<tspan fill="#e3b341" font-weight="bold">`,
	"\x1b[1;36m", `<tspan fill="#56d4dd" font-weight="bold">`,
	"\x1b[3;4m", `<tspan font-style="italic">`,
	"\x1b[23;24m", "</tspan>",
	"\x1b[0m", "</tspan>",
)

// drawTerminal returns the SVG picture of a command and its coloured output.
func drawTerminal(command, screen string) (string, error) {
	lines := strings.Split("$ "+command+"\n"+strings.TrimRight(screen, "\n"), "\n")
	width := columns
	for _, line := range lines { // the lines of a plan do not wrap
		width = max(width, len(colourSequence.ReplaceAllString(line, "")))
	}
	var svg strings.Builder
	fmt.Fprintf(&svg, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %.0f %d" font-family="ui-monospace,SFMono-Regular,Menlo,Consolas,monospace" font-size="14">
<title>%s in a terminal</title>
<rect width="100%%" height="100%%" rx="8" fill="#0d1117"/>
`, float64(width)*columnWidth+2*margin, len(lines)*lineHeight+2*margin, html.EscapeString(command))
	for i, line := range lines {
		text := colourTags.Replace(html.EscapeString(line))
		if strings.Contains(text, "\x1b") || strings.Count(text, "<tspan") != strings.Count(text, "</tspan>") {
			return "", fmt.Errorf("cannot draw the escape sequences of %q", line)
		}
		fmt.Fprintf(&svg, `<text x="%d" y="%d" fill="#e6edf3" xml:space="preserve">%s</text>`+"\n", margin, 2*margin+i*lineHeight, text)
	}
	return svg.String() + "</svg>\n", nil
}
