package report

import (
	"fmt"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// refreshNote qualifies the verdict of a plan that did not read the live infrastructure.
func refreshNote(c driver.Changes) string {
	if c.Unrefreshed {
		return ", not refreshed"
	}
	return ""
}

// externalChanges lists the resources that were changed outside Git, in about limit bytes of Markdown.
func externalChanges(c driver.Changes, limit int) string {
	if len(c.External) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("Changed outside Git:\n\n")
	for i, r := range c.External {
		if b.Len() > limit {
			fmt.Fprintf(&b, "- and %d more\n", len(c.External)-i)
			break
		}
		verb := "modified"
		if r.Action == "destroy" {
			verb = "deleted"
		}
		fmt.Fprintf(&b, "- %s was %s\n", codeSpan(shorten(r.Address, 300)), verb)
	}
	return b.String() + "\n"
}
