package document

import (
	"bytes"
	"strings"

	"go.yaml.in/yaml/v3"
)

// A slashEscape is a substitute for the JSON escape \/, which the YAML parser does not support. Before parsing, \/ is replaced with an
// escape that the document does not use, such as \a. Afterwards restore puts the slashes back.
type slashEscape struct {
	// letter is the substitute's letter and char its value. Both are 0 if nothing was replaced.
	letter, char byte
}

// isUsedIn reports whether data may already contain the substitute character. It looks for escapes only, because YAML does not allow
// the character itself.
func (s slashEscape) isUsedIn(data []byte) bool {
	for _, spelling := range []string{`\` + string(rune(s.letter)), `\x0`, `\x1`, `\u000`, `\u001`, `\U0000000`, `\U0000001`} {
		if bytes.Contains(data, []byte(spelling)) {
			return true
		}
	}
	return false
}

// replaceSlashEscapes substitutes every \/ in data.
func replaceSlashEscapes(data []byte) ([]byte, slashEscape) {
	if !bytes.Contains(data, []byte(`\/`)) {
		return data, slashEscape{}
	}
	for _, s := range []slashEscape{{'a', '\a'}, {'v', '\v'}, {'f', '\f'}, {'e', 0x1b}} {
		if s.isUsedIn(data) {
			continue
		}
		out := bytes.Clone(data)
		for i := 0; i+1 < len(out); i++ {
			if out[i] != '\\' {
				continue
			}
			i++ // skip the escaped character
			if out[i] == '/' {
				out[i] = s.letter
			}
		}
		return out, s
	}
	return data, slashEscape{}
}

// restore puts the slashes back into every value of a tree.
func (s slashEscape) restore(y *yaml.Node) {
	if s.letter == 0 {
		return
	}
	if y.Style&yaml.DoubleQuotedStyle != 0 {
		y.Value = strings.ReplaceAll(y.Value, string(rune(s.char)), "/")
	} else {
		y.Value = strings.ReplaceAll(y.Value, `\`+string(rune(s.letter)), `\/`)
	}
	for _, c := range y.Content {
		s.restore(c)
	}
}
