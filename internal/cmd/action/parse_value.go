package action

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/engine"
)

// lines are the trimmed lines of a value that are not blank.
func lines(value string) []string {
	var out []string
	for line := range strings.Lines(value) {
		if line = strings.TrimSpace(line); line != "" {
			out = append(out, line)
		}
	}
	return out
}

// names are the trimmed elements of a comma list; only after the last comma may be nothing.
func (p *parser) names(name, value string) []string {
	if value == "" {
		return nil
	}
	var out []string
	for element := range strings.SplitSeq(strings.TrimSuffix(value, ","), ",") {
		if element = strings.TrimSpace(element); element == "" {
			p.fail(name, "has an empty element", "separate names by single commas")
			return nil
		}
		out = append(out, element)
	}
	return out
}

func (p *parser) boolean(name string) bool {
	switch value := p.get(name); value {
	case "", "false":
		return false
	case "true":
		return true
	default:
		p.fail(name, fmt.Sprintf("is %q", value), `use "true" or "false"`)
		return false
	}
}

func (p *parser) count(name, value string) int {
	if value == "" {
		return 0
	}
	n, err := strconv.Atoi(value)
	if err != nil || n < 1 {
		p.fail(name, fmt.Sprintf("is %q", value), "use a whole number from 1")
		return 0
	}
	return n
}

func (p *parser) duration(name, value string) time.Duration {
	if value == "" {
		return 0
	}
	d, err := time.ParseDuration(value)
	if err != nil || d < 0 {
		p.fail(name, fmt.Sprintf("is %q", value), `use a duration such as "90s" or "5m"`)
		return 0
	}
	return d
}

// deleted is the kind that a deletion is about, as the engine has it.
func (p *parser) deleted(kind string) string {
	switch kind {
	case "", "unit":
		return ""
	case "stack":
		return "Stack"
	case "stacktemplate":
		return "StackTemplate"
	}
	p.fail("kind", fmt.Sprintf("is %q", kind), "use unit, stack or stacktemplate")
	return ""
}

func (p *parser) failOn(name, value string) FailOn {
	var f FailOn
	if value == "" {
		in, _ := params.OfName(name)
		value = in.Default
	}
	for _, outcome := range p.names(name, value) {
		switch outcome {
		case "failed": // always
		case "unpublished":
			f.Unpublished = true
		case "stuck":
			f.Stuck = true
		case "waiting":
			f.Waiting = true
		case "drift":
			f.Drift = true
		case "destroy":
			f.Destroy = true
		case "unplanned":
			f.Unplanned = true
		default:
			p.fail(name, fmt.Sprintf("has the element %q", outcome),
				"use failed, unpublished, stuck, waiting, drift, destroy and unplanned, separated by commas")
		}
	}
	return f
}

func (p *parser) equalInputs(value string) runner.EqualInputs {
	switch e := runner.EqualInputs(value); e {
	case "", runner.RunEqual:
		return ""
	case runner.PlanEqual, runner.CarryEqual:
		return e
	}
	p.fail("equal-inputs", fmt.Sprintf("is %q", value), "use run, plan or carry")
	return ""
}

func (p *parser) gateCovers(value string) string {
	if value != "" && !slices.Contains(engine.GateCoverings(), value) {
		p.fail("gate-covers", fmt.Sprintf("is %q", value), "use step or chain")
	}
	return value
}

func (p *parser) commentMode(value string) string {
	switch value {
	case "", commentUpdate, commentRecreate, commentOff:
		return value
	}
	p.fail("comment-mode", fmt.Sprintf("is %q", value), "use update, recreate or off")
	return ""
}

func oneOf(operations []Operation) string {
	names := make([]string, len(operations))
	for i, op := range operations {
		names[i] = string(op)
	}
	if len(names) == 1 {
		return names[0]
	}
	return strings.Join(names[:len(names)-1], ", ") + " or " + names[len(names)-1]
}
