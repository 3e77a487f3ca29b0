package chart

import (
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// A Failure is the error of a rendering. Helm's errors have no types, so its methods read their text.
type Failure string

var (
	// failedValue matches the path of the value at which a template has failed, and nilValue does so for a nil pointer.
	failedValue = regexp.MustCompile(`at <\$?\.Values((?:\.\w+)+)>`)
	nilValue    = regexp.MustCompile(`at <\$?\.Values(?:\.\w+)+>:\s+nil pointer`)
	// refusedValue matches the JSON Pointer in a violation of the values schema.
	refusedValue = regexp.MustCompile(`- at '([^']*)':`)
	// missingValue matches the errors that an absent key causes: a nil pointer, a bad index, and the functions required and fail.
	missingValue = regexp.MustCompile(`nil pointer|error calling index|execution error at \(`)
)

// IsSyntaxError reports whether a template cannot be parsed.
func (f Failure) IsSyntaxError() bool {
	return f.says("parse error at (") || f.says("parse error in (")
}

// IsNilValue reports whether a template has read a field of a value that is not set. No cluster can supply that.
func (f Failure) IsNilValue() bool { return nilValue.MatchString(string(f)) }

// IsInGuessedValue reports whether the failure may be due to a key that a producer has yet to add. The chart's values are at the JSON Pointer
// at in spec, and guessed is driver.Unit.Guessed.
//
// An error that names a value must name one inside a guessed value. Other errors of an absent key count if a whole map or list is guessed.
func (f Failure) IsInGuessedValue(spec *document.Node, at string, guessed []string) bool {
	named := f.namedValues()
	return slices.ContainsFunc(guessed, func(pointer string) bool {
		value, err := spec.At(pointer)
		guess, isValue := strings.CutPrefix(pointer+"/", at+"/")
		if err != nil || !isValue {
			return false
		}
		hasKeys := value.Kind == document.Map || value.Kind == document.List
		if len(named) == 0 {
			return hasKeys && missingValue.MatchString(string(f))
		}
		return slices.ContainsFunc(named, func(name string) bool {
			rest, inside := strings.CutPrefix(name+"/", "/"+guess)
			return inside && (hasKeys || rest != "")
		})
	})
}

// dependencyName matches the name of a dependency in the path of a template.
var dependencyName = regexp.MustCompile(`/charts/([^/\s]+)`)

// namedValues returns the JSON Pointers that the values in the error may have. A dependency's template reads those below its name, unless
// they are global or its parent has called it.
func (f Failure) namedValues() (pointers []string) {
	for _, match := range refusedValue.FindAllStringSubmatch(string(f), -1) {
		pointers = append(pointers, match[1])
	}
	match := failedValue.FindStringSubmatch(string(f))
	if match == nil {
		return pointers
	}
	pointer, parent := strings.ReplaceAll(match[1], ".", "/"), ""
	firstTemplate, _, _ := strings.Cut(string(f), "/templates/")
	for _, name := range dependencyName.FindAllStringSubmatch(firstTemplate, -1) {
		parent += "/" + name[1]
	}
	return append(pointers, pointer, parent+pointer)
}

func (f Failure) says(text string) bool { return strings.Contains(string(f), text) }

// IsCertain reports whether a chart will fail again, whatever other Units deploy or produce first. spec, at and guessed are as for
// IsInGuessedValue. readsCluster is set if the chart's output may depend on the cluster.
func (f Failure) IsCertain(spec *document.Node, at string, guessed []string, readsCluster bool) bool {
	switch {
	case f.IsSyntaxError():
		return true
	case f.IsInGuessedValue(spec, at, guessed):
		return false
	case f.IsNilValue():
		return true
	}
	mayLackObject := readsCluster && missingValue.MatchString(string(f))
	return !mayLackObject && len(expression.Placeholders(spec)) == 0
}
