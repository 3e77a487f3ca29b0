package markdown

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
)

// resourceActions lists the actions, destructive ones first.
var resourceActions = []string{"destroy", "replace", "forget", "create", "update", "import", "move", runHook}

// runHook takes the place of the action "create" for a hook.
const runHook = "run"

// changedResources lists a plan's resources by action, in about limit bytes.
func changedResources(u report.UnitResult, limit int) (list string) {
	for _, item := range resourcesByAction(u, limit) {
		list += "- " + item + "\n"
	}
	return list
}

// resourcesByAction returns a clause with the addresses of each action, in about limit bytes together. A script has none.
func resourcesByAction(u report.UnitResult, limit int) (items []string) {
	if phrase.IsScript(u) {
		return nil
	}
	c := u.Changes
	counts := map[string]int{
		"destroy": c.Destroy, "replace": c.Replace, "forget": c.Forget, "create": c.Create - c.Hooks(),
		"update": c.Update, "import": c.Import, "move": c.Move, runHook: c.Hooks(),
	}
	for _, action := range resourceActions {
		shown := addressesWithAction(u, action, limit)
		if len(shown) == 0 {
			continue
		}
		item := action + " " + strings.Join(shown, ", ")
		if omitted := counts[action] - len(shown); omitted > 0 {
			item += fmt.Sprintf(" and %d more", omitted)
		}
		items = append(items, item)
		limit -= len("- \n") + len(item)
	}
	return items
}

// addressesWithAction returns the addresses of a Unit's resources with that action as inline code, as many as fit limit bytes.
func addressesWithAction(u report.UnitResult, action string, limit int) []string {
	const markupSize = 16 // allowance for the text around each address
	var addresses []string
	used := 0
	for _, r := range driver.DataFirst(u.Changes.Resources) {
		address := codeSpan(shorten(r.Address, 300))
		if r.Hook {
			r.Action = runHook
		}
		if r.Action != action || address == "" {
			continue
		}
		address += dataMark(r)
		used += len(address) + markupSize
		if used > limit {
			break
		}
		addresses = append(addresses, address)
	}
	return addresses
}

// dataMark returns the words that follow the address of a loss of data, or "".
func dataMark(r driver.ResourceChange) string {
	if !r.HoldsData {
		return ""
	}
	return " (" + driver.DataMark + ")"
}

// externalChanges lists the resources that were changed outside Git, in about limit bytes of Markdown.
func externalChanges(c driver.Changes, limit int) string {
	external := c.NotableExternal()
	if len(external) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("Changed outside Git:\n\n")
	for i, r := range external {
		if b.Len() > limit {
			fmt.Fprintf(&b, "- and %d more\n", len(external)-i)
			break
		}
		verb := "modified"
		if r.Action == "destroy" {
			verb = "deleted"
		}
		fmt.Fprintf(&b, "- %s was %s\n", codeSpan(shorten(r.Address, 300)), verb)
	}
	return b.String()
}
