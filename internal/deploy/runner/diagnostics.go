package runner

import (
	"context"
	"path"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lazyregexp"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// locate returns the place in the repository that an error or a warning of a Unit's tool names, or the zero value.
func (w *Session) locate(ctx context.Context, t Task, message string) report.Position {
	src := t.Unit.Source()
	if src == nil {
		return report.Position{}
	}
	return diagnosticPosition(message, src.Path, func(name string) (string, bool) {
		index, err := w.checkouts.Index(ctx, src.Revision)
		if err != nil {
			return "", false // the message is reported without its place
		}
		return index.Real(name)
	})
}

// toolPosition matches the location in a diagnostic of Terraform or OpenTofu.
var toolPosition = lazyregexp.New(`^on ([^:]+?) line (\d{1,9})\b`)

// diagnosticPosition returns the first position in a message that is in a file of the repository, and so not in a downloaded, copied or
// generated one. It skips the warnings that an error quotes. dir is the tool's directory. resolve follows the links in a path, and
// reports whether the repository has it.
func diagnosticPosition(message, dir string, resolve func(string) (string, bool)) report.Position {
	inWarning := false
	for text := range strings.Lines(message) {
		text = strings.TrimLeft(text, "│ \t")
		inWarning = strings.HasPrefix(text, "Warning: ") || (inWarning && !strings.HasPrefix(text, "Error: "))
		match := toolPosition.FindStringSubmatch(text)
		if match == nil || inWarning {
			continue
		}
		name := path.Join(dir, match[1])
		if path.IsAbs(match[1]) || !filepath.IsLocal(name) {
			continue
		}
		if file, exists := resolve(name); exists {
			line, _ := strconv.Atoi(match[2]) // it has at most nine digits
			return report.Position{File: file, Line: line}
		}
	}
	return report.Position{}
}
