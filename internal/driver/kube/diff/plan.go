package diff

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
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

// pairGenerated returns a copy of the changes in which a ConfigMap or Secret with a new hash suffix is shown as its difference from the
// object that it replaces. It pairs nothing if several objects with the same stem are created or removed. The actions stay.
func pairGenerated(changes []Change) []Change {
	changes = slices.Clone(changes)
	created, removed := map[manifest.Key][]*Change{}, map[manifest.Key][]*Change{}
	for i, c := range changes {
		stem := c.Key()
		stem.Name = withoutHash(stem.Name)
		if stem.Name == "" || c.Hook || !c.Is("", "ConfigMap", "Secret") {
			continue
		}
		switch c.Action {
		case Create:
			created[stem] = append(created[stem], &changes[i])
		case Destroy, Forget:
			removed[stem] = append(removed[stem], &changes[i])
		}
	}
	for stem := range created {
		isPair := len(created[stem]) == 1 && len(removed[stem]) == 1
		if !isPair || removed[stem][0].Before == nil {
			continue
		}
		old, next := removed[stem][0], created[stem][0]
		next.Shown = &Change{Before: old.shown().Before, After: next.shown().After}
		next.Notes = append(slices.Clip(next.Notes), "replaces "+old.Name)
		old.Shown = &Change{}
		old.Notes = append(slices.Clip(old.Notes), "replaced by "+next.Name)
		old.regenerated = true
	}
	return changes
}
