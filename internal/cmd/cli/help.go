package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
)

// helpWidth is the column at which help is wrapped.
const helpWidth = 80

// groups are the sections of the command list.
var groups = []struct {
	title    string
	commands []string
}{
	{"Get started:", []string{"create", "init", "demo"}},
	{"Common commands:", []string{"validate", "plan", "converge", "status"}},
	{"Inspect:", []string{"get", "describe", "diff", "history", "dependencies", "verify", "explain"}},
	{"Change an environment:", []string{"apply", "reconcile", "promote", "rollback", "hold", "lift-hold", "delete", "exec", "recover"}},
}

// formatHelp groups the commands and the flags.
func formatHelp(root *cobra.Command) {
	for _, g := range groups {
		root.AddGroup(&cobra.Group{ID: g.title, Title: g.title})
		for _, c := range root.Commands() {
			if slices.Contains(g.commands, c.Name()) {
				c.GroupID = g.title
			}
		}
	}
	root.SetUsageTemplate(strings.NewReplacer(
		"Flags:\n{{.LocalFlags.FlagUsages ", "{{groupedFlags .LocalFlags ",
		".FlagUsages ", fmt.Sprintf(".FlagUsagesWrapped %d ", helpWidth),
	).Replace(root.UsageTemplate()))
}

func init() { cobra.AddTemplateFunc("groupedFlags", groupedFlags) }

// flagGroup is the annotation key for a flag's section in the help. Flags without it are in the first section.
const flagGroup = "group"

// groupedFlags renders the flags by section, in the order of params.Options. Flags that are not in params.Options come at the end
// of the first section.
func groupedFlags(flags *pflag.FlagSet) string {
	titles := []string{params.Common}
	sections := map[string]*pflag.FlagSet{params.Common: {}}
	add := func(f *pflag.Flag) {
		title := cmp.Or(cmp.Or(f.Annotations[flagGroup]...), params.Common)
		if sections[title] == nil {
			titles = append(titles, title)
			sections[title] = &pflag.FlagSet{}
		}
		if sections[title].Lookup(f.Name) == nil {
			sections[title].AddFlag(f)
		}
	}
	for _, o := range params.Options {
		f := flags.Lookup(o.FlagName())
		if f == nil {
			continue
		}
		add(f)
		if o.LongFlag != "" {
			add(&pflag.Flag{Name: o.LongFlag, Usage: "same as --" + f.Name, Value: f.Value, Annotations: f.Annotations})
		}
	}
	flags.VisitAll(add)
	var b strings.Builder
	for _, title := range titles {
		fmt.Fprintf(&b, "%s Flags:\n%s\n", title, sections[title].FlagUsagesWrapped(helpWidth))
	}
	return strings.TrimPrefix(b.String(), params.Common+" ")
}
