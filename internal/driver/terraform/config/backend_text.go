package config

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// BackendText returns the text of a module's backend and cloud blocks, without comments and layout. If two revisions of a module give
// the same text, their backend blocks are the same. It does not use the HCL parser, because it must also work on modules with syntax
// errors.
func BackendText(files map[string][]byte) string {
	var blocks []string
	for _, name := range slices.Sorted(maps.Keys(files)) {
		switch {
		case IsNativeFile(name):
			blocks = append(blocks, nativeBlocks(files[name])...)
		case IsModuleFile(name):
			blocks = append(blocks, jsonBlocks(files[name])...)
		}
	}
	return strings.Join(blocks, "\n")
}

var (
	blockHead = regexp.MustCompile(`(?m)^\s*(backend\s+"?[A-Za-z0-9_-]+"?|cloud)\s*\{`)
	comments  = regexp.MustCompile(`(?m)(^|\s)(#|//).*$|/\*(?s:.*?)\*/`)
	spaces    = regexp.MustCompile(`\s+`)
)

// nativeBlocks returns the backend and cloud blocks of a file in native syntax. It finds their ends by counting braces, so an
// unclosed block extends to the end of the file.
func nativeBlocks(text []byte) []string {
	text = comments.ReplaceAll(text, []byte("\n"))
	var blocks []string
	for _, at := range blockHead.FindAllSubmatchIndex(text, -1) {
		end := at[1]
		depth := 1
		for ; end < len(text) && depth > 0; end++ {
			switch text[end] {
			case '{':
				depth++
			case '}':
				depth--
			}
		}
		block := bytes.ReplaceAll(text[at[2]:end], []byte(`"`), nil)
		blocks = append(blocks, strings.TrimSpace(string(spaces.ReplaceAll(block, []byte(" ")))))
	}
	return blocks
}

// jsonBlocks returns the backend and cloud blocks of a file in JSON syntax, or the whole file if it is not valid JSON.
func jsonBlocks(text []byte) []string {
	var module struct{ Terraform any }
	if err := json.Unmarshal(text, &module); err != nil {
		return []string{string(text)}
	}
	items, isList := module.Terraform.([]any)
	if !isList {
		items = []any{module.Terraform}
	}
	var blocks []string
	for _, item := range items {
		settings, _ := item.(map[string]any)
		for _, key := range []string{"backend", "cloud"} {
			if block, ok := settings[key]; ok {
				blocks = append(blocks, fmt.Sprintf("%s %#v", key, block))
			}
		}
	}
	return blocks
}
