package validation

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// interpolation matches ${UNIT.outputs.NAME} and ${UNIT.NAME}, unless a second dollar sign escapes them.
var interpolation = regexp.MustCompile(`(?:^|[^$])(\$\{\s*([a-z0-9/-]+)\.(outputs?\.)?([\w-]+)[^{}]*\})`)

// checkInterpolations warns about the strings of a Unit that read the output of another Unit in the syntax of Terraform. Nothing expands
// them. name is the Unit's qualified name, and units are those of its environment.
func (v *validation) checkInterpolations(name string, units map[string]*resource.AuthoredUnit) {
	u := units[name]
	for _, pointer := range u.Spec.Find(func(n *document.Node) bool { return interpolation.MatchString(n.Str()) }) {
		value, _ := u.Spec.At(pointer) // Find has returned the pointer
		for _, match := range interpolation.FindAllStringSubmatch(value.Str(), -1) {
			text, unit, saysOutput, output := match[1], match[2], match[3] != "", match[4]
			producer := units[unit]
			if sibling := units[resource.StackOf(name)+"/"+unit]; sibling != nil {
				producer = sibling
			}
			if producer == nil || producer == u {
				continue
			}
			// Other programs have such placeholders too, as Spring has ${db.timeout}.
			if !saysOutput && resource.CheckResultPointer(producer.Kind, producer.Spec, "/outputs/"+output) != nil {
				continue
			}
			warning := &document.Error{File: u.File, Line: value.Line, Column: value.Column, Pointer: "/spec" + pointer,
				Message: text + " is deployed as text, because gitopsctr does not interpolate outputs",
				Fix:     interpolationFix(value.Str(), text, unit, output)}
			for _, p := range report.Problems(u.LocateErrors(warning)) {
				p.Severity = report.Warning
				v.problems.add(p)
			}
		}
	}
}

// interpolationFix returns the remedy for a string in which the text of an interpolation stands for an output of a Unit.
func interpolationFix(value, text, unit, output string) string {
	fields := fmt.Sprintf("unit: %s, pointer: /outputs/%s", unit, output)
	format := strings.ReplaceAll(value, text, resource.FormatSlot)
	switch {
	case interpolation.MatchString(format), strings.Contains(value, resource.FormatSlot):
		return "a format holds only one value: pass this one separately as {fromReceipt: {" + fields + "}}, or let " + unit + " output the whole string"
	case value != text:
		fields += fmt.Sprintf(", format: %q", format)
	}
	return "replace the whole value with {fromReceipt: {" + fields + "}}"
}
