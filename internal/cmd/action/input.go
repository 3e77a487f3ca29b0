package action

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
)

// inputs reads the inputs of one operation. Inputs that the operation does not use read as empty.
type inputs struct {
	*parser
	op params.Operation
}

// text returns the value of an input, or "" if the operation does not use it. For unit, it falls back to units.
func (in inputs) text(name string) string {
	switch {
	case !params.Named(name).InputOf(in.op):
		return ""
	case name == "unit":
		return cmp.Or(in.get("unit"), in.get("units"))
	}
	return in.get(name)
}

// bound returns a new request with its fields set from the inputs.
func bound[R any](in inputs, fields func(*R) params.Fields) *R {
	r := new(R)
	in.bind(fields(r))
	return r
}

// bind sets fields from the inputs. The runner has already filled in the defaults of action.yml, so an input that equals its default
// may not have been set. If the Environment's policy can set the same option, such an input is ignored.
func (in inputs) bind(fields params.Fields) {
	for _, o := range params.Inputs {
		value := in.text(o.Name)
		yieldsToPolicy := o.InPolicy && value == o.Default
		if value == "" || yieldsToPolicy {
			continue
		}
		var err error
		switch field := fields[o.Name].(type) {
		case *string:
			*field = value
		case *[]string:
			*field = append(*field, in.list(o)...) // two inputs may share a field
		case *bool:
			*field = in.boolean(o.Name)
		case params.Not:
			*field.Field = !in.boolean(o.Name)
		case *int: // unlike a flag, it cannot be 0
			if *field, err = strconv.Atoi(value); err != nil || *field < 1 {
				in.fail(o.Name, fmt.Sprintf("is %q", value), "use a whole number from 1")
			}
		case *time.Duration:
			if *field, err = time.ParseDuration(value); err != nil || *field < 0 {
				in.fail(o.Name, fmt.Sprintf("is %q", value), `use a duration such as "90s" or "5m"`)
			}
		}
	}
}

// list splits an input into values according to its list syntax.
func (p *parser) list(o params.Option) (values []string) {
	value := p.get(o.Name)
	switch {
	case o.Name == "unit":
		return p.units()
	case o.List == params.Names:
		return p.names(o.Name, value)
	case o.List == params.Words:
		return words(value)
	}
	for line := range strings.Lines(value) {
		if line = strings.TrimSpace(line); line != "" {
			values = append(values, line)
		}
	}
	return values
}

// words splits a list of the kind params.Words.
func words(list string) []string { return strings.Fields(strings.ReplaceAll(list, ",", " ")) }

// units combines the inputs unit and units.
func (p *parser) units() []string {
	units := p.names("units", p.get("units"))
	if unit := p.get("unit"); unit != "" && !slices.Contains(units, unit) {
		return append([]string{unit}, units...)
	}
	return units
}

// names splits a comma-separated list, which may end with a comma.
func (p *parser) names(name, value string) []string {
	if value == "" {
		return nil
	}
	names := strings.Split(strings.TrimSuffix(value, ","), ",")
	for i := range names {
		if names[i] = strings.TrimSpace(names[i]); names[i] == "" {
			p.fail(name, "has an empty element", "separate names by single commas")
		}
	}
	return names
}

// isBoolean reports whether an input takes "true" and "false".
func isBoolean(in params.Option) bool {
	return in.Default == "false" || in.Default == "true" || in.Name == "authored"
}

// withLowerCaseBooleans returns a lookup of variables in which the boolean inputs are in lower case. GitHub's toolkit accepts True and
// FALSE, so repository variables may have them.
func withLowerCaseBooleans(getenv func(string) string) func(string) string {
	return func(variable string) string {
		name, isInput := strings.CutPrefix(variable, inputPrefix)
		if isInput && isBoolean(params.Named(strings.ToLower(name))) {
			return strings.ToLower(getenv(variable))
		}
		return getenv(variable)
	}
}

// boolean reports whether an input is "true". It records an error for any value other than "true", "false" and "".
func (p *parser) boolean(name string) bool {
	value := p.get(name)
	if value != "" && value != "true" && value != "false" {
		p.fail(name, fmt.Sprintf("is %q", value), `use "true" or "false"`)
	}
	return value == "true"
}

// reject records a validation error, if there is one.
func (in inputs) reject(err *params.Error) {
	if err == nil {
		return
	}
	if err.Kind == params.Missing {
		in.fail(err.Option, fmt.Sprintf("is required by the operation %s", in.op), "set it")
		return
	}
	in.fail(err.Option, err.Problem, "")
}
