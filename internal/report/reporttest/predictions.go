package reporttest

import (
	"regexp"
	"slices"
	"strings"
)

// Patterns for Page.Units, in the result of NextJob and NextPromotion.
const (
	// WillDeploy matches the Units that a job deploys unless it fails, and MayDeploy also those that it deploys on a condition.
	WillDeploy = `deploy|run the script|run; effects not shown`
	MayDeploy  = WillDeploy + `|deploy (when|if) .*|perhaps .*|run; not planned|changed|added`
	// WillDestroy matches the Units that a job destroys.
	WillDestroy = `destroy|be deleted.*`
)

var (
	// futureTable matches a table whose second column says what will happen.
	futureTable = regexp.MustCompile(`(?m)^\| Unit \| (?:Action|Will|Change) \|.*\n(?:\|.*\n)+`)
	futureRow   = regexp.MustCompile("(?m)^\\| \\[?`?([a-z0-9][^` |]*)[^|]*\\| ([^|⚠]*)")
	subheading  = regexp.MustCompile(`(?m)^#### `)
)

// NextJob returns the page as the approver of the following job reads it: Says has the action of that job on each Unit.
func (p Page) NextJob() Page { return p.withRowsOf(p.Text) }

// NextPromotion returns the plan of a pull request with only the changes that it promises for the next promotion.
func (p Page) NextPromotion() Page {
	sections := subheading.Split(p.Text, -1)
	if strings.Contains(p.Headline, "Next promotion") {
		return p.withRowsOf(sections[0])
	}
	for _, section := range sections[1:] {
		if title, _, _ := strings.Cut(section, "\n"); strings.Contains(title, "promotion") {
			return p.withRowsOf(section)
		}
	}
	return p.withRowsOf("")
}

func (p Page) withRowsOf(text string) Page {
	p.Says = map[string]string{}
	for _, table := range futureTable.FindAllString(codeBlock.ReplaceAllString(text, ""), -1) {
		for _, row := range futureRow.FindAllStringSubmatch(table, -1) {
			p.Says[row[1]] = strings.Trim(row[2], "* ")
		}
	}
	return p
}

// A Step is an operation that a page advises: either a Command, or a manual run of the generated workflow.
type Step struct {
	Operation, Command string
	// Environment is "" if the advice names none. Fields are the other entries of the form, as NAME=VALUE.
	Environment string
	Fields      []string
}

var (
	sentenceEnd = regexp.MustCompile(`\. |\n`)
	command     = regexp.MustCompile("(?:^|`)(gitopsctr ([a-z-]+)[^`]*)")
	operation   = regexp.MustCompile("`(converge|plan-promotion|promote|rollback|hold|lift-hold|reapply|delete|delete-removed|recover|unlock-state|push-unsaved-state|confirm-state-stored)`")
	field       = regexp.MustCompile("`?\\b(unit|service|stack|from|revision|reason|approve|id)`?(?: set to)? `([^`]+)`")
)

// Steps returns the advice of a page, in order. A sentence is advice if it has a command, or if it has an operation as
// code. environments are the names that it may give the form, besides "all stages".
func (p Page) Steps(environments ...string) (steps []Step) {
	_, text, _ := strings.Cut(withoutEarlierPlan(p.Text), p.Headline)
	for _, sentence := range sentenceEnd.Split(text, -1) {
		var step Step
		if match := command.FindStringSubmatch(sentence); match != nil {
			step.Command, step.Operation = match[1], match[2]
			steps = append(steps, step)
			continue
		}
		step = entriesIn(sentence, environments)
		for _, step.Operation = range operationsIn(sentence) {
			steps = append(steps, step)
		}
	}
	return steps
}

// entriesIn returns a Step with the environment and the fields that a sentence names.
func entriesIn(sentence string, environments []string) (step Step) {
	for _, name := range codeName.FindAllStringSubmatch(sentence, -1) {
		if name[1] == "all stages" || slices.Contains(environments, name[1]) {
			step.Environment = name[1]
		}
	}
	for _, entry := range field.FindAllStringSubmatch(sentence, -1) {
		step.Fields = append(step.Fields, entry[1]+"="+entry[2])
	}
	return step
}

// operationsIn returns the operations of the form that a sentence names.
func operationsIn(sentence string) (names []string) {
	for _, match := range operation.FindAllStringSubmatch(sentence, -1) {
		names = append(names, match[1])
	}
	return names
}
