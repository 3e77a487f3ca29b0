package terraform

import (
	"bytes"
	"encoding/json"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// StateLocation is the text of the backend and cloud blocks of a root module, comments and layout left out: modules with equal texts
// keep their states in the same place, given the same settings of the Unit. It reads what no parser would take, since it is
// asked about modules that are broken.
func (*Driver) StateLocation(files map[string][]byte) string {
	var blocks []string
	for _, name := range slices.Sorted(maps.Keys(files)) {
		switch {
		case strings.HasSuffix(name, ".tf.json"), strings.HasSuffix(name, ".tofu.json"):
			blocks = append(blocks, jsonBlocks(files[name])...)
		case path.Ext(name) == ".tf", path.Ext(name) == ".tofu":
			blocks = append(blocks, nativeBlocks(files[name])...)
		}
	}
	return strings.Join(blocks, "\n")
}

var (
	blockHead = regexp.MustCompile(`(?m)^\s*(backend\s+"?[A-Za-z0-9_-]+"?|cloud)\s*\{`)
	comments  = regexp.MustCompile(`(?m)(^|\s)(#|//).*$|/\*(?s:.*?)\*/`)
	blanks    = regexp.MustCompile(`\s+`)
)

// nativeBlocks finds the blocks and where their braces close; one that never closes goes to the end of the file.
func nativeBlocks(text []byte) []string {
	text = comments.ReplaceAll(text, []byte("\n"))
	var blocks []string
	for _, at := range blockHead.FindAllSubmatchIndex(text, -1) {
		end, depth := at[1], 1
		for ; end < len(text) && depth > 0; end++ {
			switch text[end] {
			case '{':
				depth++
			case '}':
				depth--
			}
		}
		block := bytes.ReplaceAll(text[at[2]:end], []byte(`"`), nil)
		blocks = append(blocks, strings.TrimSpace(string(blanks.ReplaceAll(block, []byte(" ")))))
	}
	return blocks
}

// jsonBlocks are those of the JSON form; what is no JSON counts as a whole.
func jsonBlocks(text []byte) []string {
	var module struct{ Terraform json.RawMessage }
	if err := json.Unmarshal(text, &module); err != nil {
		return []string{string(text)}
	}
	if module.Terraform == nil {
		return nil
	}
	var settings any
	if err := json.Unmarshal(module.Terraform, &settings); err != nil {
		return []string{string(text)}
	}
	var out []string
	for _, item := range listed(settings) {
		m, _ := item.(map[string]any)
		for _, key := range []string{"backend", "cloud"} {
			if found, ok := m[key]; ok {
				data, err := json.Marshal(found)
				if err != nil {
					return []string{string(text)}
				}
				out = append(out, key+" "+string(data))
			}
		}
	}
	return out
}

// listed is a value as a list, which it may stand for.
func listed(v any) []any {
	if list, ok := v.([]any); ok {
		return list
	}
	return []any{v}
}
