package driver

import (
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
)

// maskCommand is the workflow command with which a script tells GitHub's runner to redact a value. The runner never executes the output
// of a tool, and cannot redact our comments, so we do that in its place.
const maskCommand = "::add-mask::"

// beforeMaskCommand matches the text that may precede the command: indentation, and Terraform's prefix for the output of a provisioner.
var beforeMaskCommand = regexp.MustCompile(`^(\S.* \((local|remote)-exec\): )?\s*$`)

var unescapeCommandData = strings.NewReplacer("%0D", "\r", "%0A", "\n", "%25", "%")

// obeyMaskCommand reports whether a line is a mask command, and if so registers its value.
func (m *Masker) obeyMaskCommand(line string) bool {
	before, value, found := strings.Cut(line, maskCommand)
	if !found || !beforeMaskCommand.MatchString(before) {
		return false
	}
	value = strings.TrimSpace(value)
	m.addRequested(value, unescapeCommandData.Replace(value)) // few scripts escape their values
	return true
}

func (m *Masker) addRequested(values ...string) {
	if m == nil {
		return
	}
	m.Add(values...)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.requested = lists.AppendNew(m.requested, values...)
}

// Requested returns the values of the mask commands that tools have printed so far.
func (m *Masker) Requested() []string {
	if m == nil {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Clone(m.requested)
}
