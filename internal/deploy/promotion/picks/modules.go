package picks

import (
	"path"
	"regexp"
)

// An environment may have a Terraform root of its own. Unlike a var file, that fails if it uses a part of a shared module which is not released.
// This file names such parts as "variable NAME" and "output NAME".

var (
	declaration    = regexp.MustCompile(`(?m)^(variable|output) "([\w-]+)"`)
	moduleArgument = regexp.MustCompile(`^\x00module [^\x00]*\x00\s*([\w-]+) = [^\x00]*$`)
	moduleOutput   = regexp.MustCompile(`\bmodule\.[\w-]+(?:\[[^\]]*\])?\.([\w-]+)`)
)

func isTerraform(file string) bool { return path.Ext(file) == ".tf" || path.Ext(file) == ".tofu" }

// newDeclarations returns the variables and outputs that a file has gained.
func newDeclarations(file, before, after string) []string {
	if !isTerraform(file) {
		return nil
	}
	declared := func(text string) (parts []string) {
		for _, match := range declaration.FindAllStringSubmatch(text, -1) {
			parts = append(parts, match[1]+" "+match[2])
		}
		return parts
	}
	return removed(declared(after), declared(before))
}

// newUses returns the variables and outputs of modules that a file uses more often than before.
func newUses(file, before, after string) []string {
	if !isTerraform(file) {
		return nil
	}
	used := func(text string) (parts []string) {
		for _, key := range newText(text).keys {
			if match := moduleArgument.FindStringSubmatch(key); match != nil {
				parts = append(parts, "variable "+match[1])
			}
		}
		for _, match := range moduleOutput.FindAllStringSubmatch(text, -1) {
			parts = append(parts, "output "+match[1])
		}
		return parts
	}
	return removed(used(after), used(before))
}
