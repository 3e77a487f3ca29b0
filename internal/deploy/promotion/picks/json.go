package picks

import (
	"encoding/json"
	"strings"
)

// In JSON, a new last field also changes the line before it. So lines are compared and patched without their commas.

func isJSON(content string) bool { return json.Valid([]byte(content)) }

// cutSpace splits a line before the white space at its end.
func cutSpace(line string) (content, space string) {
	content = strings.TrimRight(line, " \t\r")
	return content, line[len(content):]
}

func withoutCommas(lines []string) (bare []string) {
	for _, line := range lines {
		content, space := cutSpace(line)
		bare = append(bare, strings.TrimSuffix(content, ",")+space)
	}
	return bare
}

// withCommas joins the lines that withoutCommas has returned. It adds a comma to each line that ends a value which another follows.
func withCommas(lines []string) string {
	var joined strings.Builder
	for i, line := range lines {
		content, space := cutSpace(line)
		if content != "" && !strings.ContainsAny(content[len(content)-1:], "{[:") && startsValue(lines[i+1:]) {
			content += ","
		}
		joined.WriteString(content + space + "\n")
	}
	return joined.String()
}

// startsValue reports whether some lines of JSON start with a field or a value.
func startsValue(lines []string) bool {
	for _, line := range lines {
		if content := strings.TrimSpace(line); content != "" {
			return !strings.ContainsAny(content[:1], "}],:")
		}
	}
	return false
}
