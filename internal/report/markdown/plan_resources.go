package markdown

import (
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// resourceActions lists the actions, destructive ones first.
var resourceActions = []string{"destroy", "replace", "forget", "create", "update", "import", "move"}

// isDestructive reports whether an action destroys, replaces or forgets a resource.
func isDestructive(action string) bool { return slices.Contains(resourceActions[:3], action) }

// changedResources lists a plan's resources by action, in about limit bytes. Each destructive change gets its own line.
func changedResources(u report.UnitResult, limit int) string {
	counts := map[string]int{
		"destroy": u.Changes.Destroy, "replace": u.Changes.Replace, "forget": u.Changes.Forget, "create": u.Changes.Create,
		"update": u.Changes.Update, "import": u.Changes.Import, "move": u.Changes.Move,
	}
	var b strings.Builder
	for _, action := range resourceActions {
		shown := addressesWithAction(u, action, limit-b.Len())
		omitted := max(0, counts[action]-len(shown))
		switch {
		case isDestructive(action):
			for _, address := range shown {
				b.WriteString("- ❗ " + action + " " + address + "\n")
			}
			if omitted > 0 {
				fmt.Fprintf(&b, "- ❗ %d more to %s\n", omitted, action)
			}
		case len(shown) > 0:
			b.WriteString("- " + action + " " + strings.Join(shown, ", "))
			if omitted > 0 {
				fmt.Fprintf(&b, " and %d more", omitted)
			}
			b.WriteString("\n")
		}
	}
	if b.Len() > 0 {
		b.WriteString("\n")
	}
	return b.String()
}

// addressesWithAction returns the addresses of a Unit's resources with that action as inline code, as many as fit limit bytes.
func addressesWithAction(u report.UnitResult, action string, limit int) []string {
	const markupSize = 16 // allowance for the text around each address
	var addresses []string
	used := 0
	for _, r := range u.Changes.Resources {
		address := codeSpan(shorten(r.Address, 300))
		if r.Action != action || address == "" {
			continue
		}
		used += len(address) + markupSize
		if used > limit {
			break
		}
		addresses = append(addresses, address)
	}
	return addresses
}
