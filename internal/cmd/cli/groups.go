package cli

import (
	"slices"

	"github.com/spf13/cobra"
)

// groups are the commands as the help lists them: by what somebody wants to do, the usual first. The rest follows.
var groups = []struct {
	title    string
	commands []string
}{
	{"Common commands:", []string{"init", "validate", "plan", "converge", "status"}},
	{"Inspect:", []string{"get", "describe", "diff", "history", "dependencies", "verify", "explain"}},
	{"Change an environment:", []string{"apply", "reconcile", "promote", "rollback", "lift-hold", "delete", "exec"}},
	{"Recover from a failure:",
		[]string{"recover", "confirm-recovery", "recover-effect-lease", "recover-opaque-unit", "resolve-opaque-unit"}},
}

// group puts the commands into their groups.
func group(root *cobra.Command) {
	for _, g := range groups {
		root.AddGroup(&cobra.Group{ID: g.title, Title: g.title})
		for _, c := range root.Commands() {
			if slices.Contains(g.commands, c.Name()) {
				c.GroupID = g.title
			}
		}
	}
}
