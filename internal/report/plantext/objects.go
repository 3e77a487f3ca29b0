package plantext

import (
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
)

// objectHeading matches the address, the action and the notes of a Kubernetes object.
var objectHeading = regexp.MustCompile(`^# (\S.*?): (create|update|replace|destroy|forget|move|import)( \(.*)?$`)

// readObjects reads the format of driver/kube/diff. Each object has a heading, optional comments, and the hunks of a unified diff. Only the
// first column has a meaning.
func readObjects(lines []string) (blocks []Block) {
	hunk := "" // the heading of the current hunk
	for _, line := range lines {
		if m := objectHeading.FindStringSubmatch(line); m != nil {
			blocks = append(blocks, Block{Role: Resource, Address: m[1], Action: changeset.Action(m[2]), Lines: []Line{{line, Detail}},
				signature: m[3:], isObject: true})
			hunk = ""
			continue
		}
		isProse := line != "" && strings.IndexAny(line, " +-@#") != 0
		if isProse || len(blocks) == 0 {
			blocks = append(blocks, Block{Role: Remark})
			hunk = ""
		}
		b := &blocks[len(blocks)-1]
		mark := objectMark(line, hunk != "")
		b.add(line, mark)
		if mark == Hunk {
			hunk = line
			b.hasOldLines = !strings.HasPrefix(hunk, "@@ -0,0 ")
		} else if mark != Context {
			b.signature = append(b.signature, locationOf(hunk).path(), line)
		}
	}
	return blocks
}

func objectMark(line string, inHunk bool) Mark {
	switch {
	case strings.HasPrefix(line, "@@ "):
		return Hunk
	case strings.HasPrefix(line, "#"):
		return Detail
	case inHunk && strings.HasPrefix(line, "+"):
		return Added
	case inHunk && strings.HasPrefix(line, "-"):
		return Removed
	}
	return Context
}

// A location is the end of a hunk's heading, such as "metadata.labels" or "data.app.ini, line 12". It may be empty.
type location string

func locationOf(heading string) location {
	_, text, _ := strings.Cut(heading, " @@ ")
	return location(text)
}

// lineInText matches the end of a location within a multi-line text.
var lineInText = regexp.MustCompile(`, line \d+$`)

func (l location) path() string { return lineInText.ReplaceAllLiteralString(string(l), "") }
