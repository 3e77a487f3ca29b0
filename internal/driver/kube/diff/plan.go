package diff

import (
	"fmt"
	"reflect"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Plan returns the counts and the printed diffs of changes.
func Plan(changes []Change) driver.Plan {
	var text strings.Builder
	for _, c := range pairGenerated(changes) {
		if c.Action != None {
			text.WriteString(c.text())
		}
	}
	return driver.Plan{Changes: Count(changes), Text: text.String()}
}

// Count summarizes changes, listing the destructive ones first.
func Count(changes []Change) driver.Changes {
	changes = pairGenerated(changes)
	var n driver.Changes
	counters := map[Action]*int{
		Create: &n.Create, Update: &n.Update, Replace: &n.Replace, Destroy: &n.Destroy, Forget: &n.Forget, Move: &n.Move, Import: &n.Import,
	}
	for _, action := range driver.Actions() {
		for _, c := range changes {
			if c.Action == Action(action) {
				*counters[c.Action]++
				n.Resources = append(n.Resources, c.Resource())
			}
		}
	}
	return n
}

// Resource returns the change in the form that all drivers share.
func (c Change) Resource() driver.ResourceChange {
	return driver.ResourceChange{Address: c.String(), Action: string(c.Action), Regenerated: c.regenerated, Hook: c.Hook && c.Action == Create}
}

// text returns a title line and a unified diff of the object's YAML. Secret values are hidden, and long CRD schemas summarized.
func (c Change) text() string {
	title := fmt.Sprintf("# %s: %s", c, c.Action)
	if len(c.Notes) > 0 {
		title += " (" + strings.Join(c.Notes, "; ") + ")"
	}
	if c.Action == Forget || c.Action == Move {
		return title + "\n"
	}
	for _, address := range c.Contents {
		title += "\n#   with " + address
	}
	shown := c.shown()
	before, after := authored(shown.Before), authored(shown.After)
	if strings.EqualFold(c.Kind, "Secret") {
		hideValues(before, after)
	}
	text := unified(before, after)
	if c.IsCRD() && strings.Count(text, "\n") > maxCRDLines {
		text = summarizeSchemas(before, after)
		text += unified(before, after)
	}
	return title + "\n" + text
}

// shown returns the change whose states a plan prints.
func (c Change) shown() Change {
	if c.Shown == nil {
		return c
	}
	return c.Shown.shown()
}

// hideValues replaces the values of a Secret, so that one can still see which of them differ.
func hideValues(before, after map[string]any) {
	for _, part := range []string{"data", "stringData"} {
		old, _ := before[part].(map[string]any)
		next, _ := after[part].(map[string]any)
		for key, value := range old {
			other, both := next[key]
			switch {
			case both && !reflect.DeepEqual(value, other):
				old[key], next[key] = "*** (before)", "*** (after)"
			case both:
				old[key], next[key] = "***", "***"
			default:
				old[key] = "***"
			}
		}
		for key := range next {
			if _, both := old[key]; !both {
				next[key] = "***"
			}
		}
	}
}
