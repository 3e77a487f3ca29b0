package gitstate

import (
	"context"
	"strings"
)

// Smudges reports whether a filter of the clone changes files on checkout. It does not run the filter. Without Git, only the
// clone's own configuration is read.
func (c *Clone) Smudges(ctx context.Context, filter string) bool {
	configured := c.settings().Section("filter").Subsection(filter)
	for _, key := range []string{"process", "smudge"} {
		command := configured.Option(key)
		if out, err := c.git(ctx, nil, "config", "--get", "filter."+filter+"."+key); err == nil {
			command = strings.TrimSpace(string(out))
		}
		if command != "" && command != "cat" {
			return true
		}
	}
	return false
}
