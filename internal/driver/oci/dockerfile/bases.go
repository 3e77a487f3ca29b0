package dockerfile

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/moby/buildkit/frontend/dockerfile/instructions"
)

// A Base is the image of a FROM instruction, given the build arguments. A part that is not known before the build is AnyValue.
type Base struct {
	Operand
	// Argument is the build argument that holds the whole name, or "".
	Argument string
}

// String returns the image with its line.
func (b Base) String() string { return fmt.Sprintf("%s (line %d)", b.Text, b.Line) }

var wholeArgument = regexp.MustCompile(`^\$(?:(\w+)|\{(\w+)\})$`)

// unpinnedBases returns the base images that are known not to be pinned by digest.
func unpinnedBases(stages []instructions.Stage, global scope) (bases []Base) {
	for _, image := range baseImages(stages, global.expand) {
		mayHaveDigest := strings.Contains(image.Text, "@") || strings.HasSuffix(image.Text, AnyValue)
		mayBeStage := strings.Contains(image.Text, AnyValue) && !strings.ContainsAny(image.Text, ":/")
		if image.Text == "" || mayHaveDigest || mayBeStage {
			continue
		}
		base := Base{Operand: image}
		stage := stages[slices.IndexFunc(stages, func(s instructions.Stage) bool { return lineOf(s.Location) == image.Line })]
		if match := wholeArgument.FindStringSubmatch(stage.BaseName); match != nil {
			base.Argument = match[1] + match[2]
		}
		bases = append(bases, base)
	}
	return bases
}
