package runner

import (
	"context"
	"errors"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner/checkout"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// placed adds the file and the line to a driver's error in the Unit's spec. It returns other errors as they are.
func (t Task) placed(err error) error {
	failure, ok := errors.AsType[*document.Error](err)
	isInSpec := ok && failure.File == "" && strings.HasPrefix(failure.Pointer, "/spec/")
	isAuthored := t.Declaration != nil && !t.Declaration.Stored
	if !isInSpec || !isAuthored {
		return err
	}
	return t.Declaration.Locate(failure)
}

// locate returns the place in the repository that an error or a warning of a Unit's tool names, or the zero value.
func (w *Session) locate(ctx context.Context, t Task, message string) report.Position {
	return locateIn(ctx, w.checkouts, t.Unit.Source(), message)
}

// locateIn is locate for the files of a source, which may be nil.
func locateIn(ctx context.Context, sources *checkout.Sources, src *resource.Source, message string) report.Position {
	if src == nil {
		return report.Position{}
	}
	return diagnosticPosition(message, src.Path, func(name string) (string, bool) {
		index, err := sources.Index(ctx, src.Revision)
		if err != nil {
			return "", false // the message is reported without its place
		}
		return index.Real(name)
	})
}

// toolPosition matches the location in a diagnostic of Terraform or OpenTofu.
var toolPosition = regexp.MustCompile(`^on ([^:]+?) line (\d{1,9})\b`)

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
	return templatePosition(message, dir, resolve)
}

// helmPosition matches a template in an error of Helm, after the name of its chart. The line of a YAML error is one of the rendered text,
// so such an error has only the file.
var helmPosition = regexp.MustCompile(`(?:^|[\s(])[\w.-]+/((?:charts/[\w.-]+/)*templates/[^\s:"()]+):(\d{1,9})?`)

// templatePosition is diagnosticPosition for Helm. An error names an included template after its caller, so the last position counts.
func templatePosition(message, dir string, resolve func(string) (string, bool)) report.Position {
	for _, match := range slices.Backward(helmPosition.FindAllStringSubmatch(message, -1)) {
		if file, exists := resolve(path.Join(dir, match[1])); exists {
			line, _ := strconv.Atoi(match[2]) // 0 without one
			return report.Position{File: file, Line: line}
		}
	}
	return report.Position{}
}
