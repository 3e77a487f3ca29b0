package cli

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report/console"
	"github.com/gitopsctr/gitopsctr/internal/report/sanitize"
)

// printProse prints a status line of init or create, with each sentence on a line of its own. In a terminal they wrap at spaces.
func (o *globalOptions) printProse(label string, sentences ...string) {
	for _, sentence := range sentences {
		for _, line := range console.WrapStatus(sentence, o.proseWidth()) {
			o.printStatus(label, line)
			label = ""
		}
	}
}

// printVerbatim continues a status line with commands or YAML, which never wrap.
func (o *globalOptions) printVerbatim(lines ...string) {
	for _, line := range lines {
		o.printStatus("", line)
	}
}

func (o *globalOptions) printStatus(label, line string) {
	_, _ = fmt.Fprintf(o.io.Err, "    %-8s %s\n", label, line)
}

func (o *globalOptions) printWarnings(warnings []string) {
	for _, warning := range warnings {
		o.printProse("WARN", warning)
	}
}

// singleLine makes text from the repository safe for one line of a log.
func singleLine(text string) string { return strings.Join(sanitize.Lines(text), " ") }
