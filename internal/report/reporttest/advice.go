package reporttest

import (
	"regexp"
	"strings"
)

// Advice is the first next step of a page. The zero value means that the page has none.
type Advice struct {
	Step
	// Decision is set if the page first asks its reader to decide something, and Rerun if it says to run the job again.
	Decision, Rerun bool
	// Afterwards is the run that the page says to repeat, or nil.
	Afterwards *Step
}

var (
	formOperationValue = regexp.MustCompile("the operation `([a-z-]+)`")
	formEnvironment    = regexp.MustCompile(" for `([^`]+)` with ")
	repetition         = regexp.MustCompile(`[Tt]hen repeat this run`)
)

// FirstAdvice returns the first advice of a page of the generated workflow.
func (p Page) FirstAdvice() (a Advice) {
	text := codeBlock.ReplaceAllString(withoutEarlierPlan(p.Text), "")
	if at := repetition.FindStringIndex(text); at != nil {
		line, _, _ := strings.Cut(text[at[1]:], "\n")
		a.Afterwards = new(formStep(line))
		text = text[:at[0]]
	}
	for _, sentence := range sentenceEnd.Split(text, -1) {
		a.Decision, a.Rerun = strings.HasPrefix(sentence, "Decide "), strings.Contains(sentence, "run the job again")
		if a.Step = formStep(sentence); a.Decision || a.Rerun || a.Operation != "" {
			return a
		}
	}
	return Advice{}
}

// formStep returns the entries of the form that a sentence names.
func formStep(sentence string) Step {
	step := entriesIn(sentence, nil)
	if match := formEnvironment.FindStringSubmatch(sentence); match != nil {
		step.Environment = match[1]
	}
	if match := formOperationValue.FindStringSubmatch(sentence); match != nil {
		step.Operation = match[1]
	}
	return step
}
