package config

import (
	"io/fs"
	"strings"
)

// RuleVariables returns the variables that the validation rule at a line of a file reads, directly or through local values. It returns
// false if the rule reads anything else, or if the module at the root of tree has no such rule.
func RuleVariables(tree fs.FS, tofu bool, file string, line int) (names []string, ok bool) {
	r := newRewriter(PlannedInputs{})
	for _, f := range listFiles(tree, ".", tofu) {
		if data, err := fs.ReadFile(tree, f.path); err == nil && IsNativeFile(f.path) {
			r.addFile(f.path, data)
		}
	}
	read := map[string]bool{}
	for _, block := range r.blocks {
		for _, rule := range block.Body.Blocks {
			at := rule.Range()
			holdsLine := at.Filename == file && at.Start.Line <= line && line <= at.End.Line
			if rule.Type != "validation" || !holdsLine {
				continue
			}
			for _, u := range r.usesIn(rule) {
				r.reachable(u.address, read)
			}
		}
	}
	for address := range read {
		if name, isVariable := strings.CutPrefix(address, "var."); isVariable {
			names = append(names, name)
		} else if r.locals[address] == nil {
			return nil, false
		}
	}
	return names, len(names) > 0
}
