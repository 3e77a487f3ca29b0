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

// An outputInterpolation is a part of a string that reads the output of a Unit in the syntax of Terraform. Nothing expands it.
type outputInterpolation struct {
	StandIn
	unit, output string
	// saysOutput is false for the short form, which other programs have too, as Spring has ${db.timeout}.
	saysOutput bool
}

// interpolationsIn returns the interpolations in the strings of a spec, whichever Unit they name.
func interpolationsIn(spec *document.Node) (found []outputInterpolation) {
	for pointer, value := range placeholderStrings(spec) {
		for _, match := range interpolation.FindAllStringSubmatch(value.Str(), -1) {
			text, unit, output := match[1], match[2], match[4]
			found = append(found, outputInterpolation{unit: unit, output: output, saysOutput: match[3] != "",
				StandIn: StandIn{Pointer: pointer, Value: value, Expression: text,
					Message: text + " is deployed as text, because gitopsctr does not interpolate outputs",
					Fix:     interpolationFix(value.Str(), text, unit, output)}})
		}
	}
	return found
}

// producerOf returns the qualified name of the Unit that the interpolation names in the Unit consumer, or "" if no other Unit has that name.
func (i outputInterpolation) producerOf(consumer string, isUnit func(name string) bool) string {
	producer := i.unit
	if owner := resource.StackOf(consumer); owner != "" && isUnit(owner+"/"+i.unit) {
		producer = owner + "/" + i.unit
	}
	if producer == consumer || !isUnit(producer) {
		return ""
	}
	return producer
}

// checkInterpolations warns about the interpolations of a Unit. name is its qualified name, and units are those of its environment.
func (v *validation) checkInterpolations(name string, units map[string]*resource.AuthoredUnit) {
	u := units[name]
	for _, found := range interpolationsIn(u.Spec) {
		producer := units[found.producerOf(name, func(other string) bool { return units[other] != nil })]
		if producer == nil {
			continue
		}
		if !found.saysOutput && resource.CheckResultPointer(producer.Kind, producer.Spec, "/outputs/"+found.output) != nil {
			continue
		}
		for _, p := range report.Problems(u.LocateErrors(u.ErrorAt(found.Pointer, found.Message, found.Fix))) {
			p.Severity = report.Warning
			v.problems.add(p)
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
