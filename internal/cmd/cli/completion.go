package cli

import (
	"context"
	"slices"

	"github.com/spf13/cobra"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/deploy/releaselookup"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// isCompletionRequest reports whether an argument names the hidden command that a shell's completion script calls.
func isCompletionRequest(arg string) bool {
	return arg == cobra.ShellCompRequestCmd || arg == cobra.ShellCompNoDescRequestCmd
}

// completeGet completes the selector, then resource names. Like all completion, it works offline.
func (o *globalOptions) completeGet(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
	if len(args) == 0 {
		return inspect.Selectors(), cobra.ShellCompDirectiveNoFileComp
	}
	return o.completeNames(c, args[0]), cobra.ShellCompDirectiveNoFileComp
}

// completeName returns the completion for a command whose only argument is a resource name.
func (o *globalOptions) completeName(selector string) cobra.CompletionFunc {
	return func(c *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return o.completeNames(c, selector), cobra.ShellCompDirectiveNoFileComp
	}
}

// completeNames returns the resource names in the selected environment, or in all. They come from the worktree, and from the branches
// that the clone has fetched.
func (o *globalOptions) completeNames(c *cobra.Command, selector string) []string {
	q := inspect.Query{Selector: selector, Output: inspect.Name}
	if !q.OfEnvironments() {
		if f := c.Flags().Lookup("environment"); f != nil {
			q.Environment = f.Value.String()
		}
		q.AllEnvironments = q.Environment == ""
	}
	var names []string
	o.offline = true
	_ = o.withEngine(c, func(ctx context.Context, e *engine.Engine) error { // completion prints no errors
		list, _ := e.Inspect.Get(ctx, q)
		names = list.Names()
		environments, err := selectedEnvironments(c, e)
		for _, name := range environments {
			authored, _ := e.Inspect.WorktreeNames(ctx, name, q.Family())
			names = append(names, authored...)
		}
		return err
	})
	slices.Sort(names)
	return slices.Compact(names)
}

// selectedEnvironments returns the environment that the command line names so far, or else all.
func selectedEnvironments(c *cobra.Command, e *engine.Engine) ([]string, error) {
	if selected := flagValue(c, "environment"); selected != "" {
		return []string{selected}, nil
	}
	return e.Checkout.EnvironmentNames()
}

// These tables group the flags by the values that complete them. A flag's name has the same meaning in every command.
var (
	// flagsOfFamilies take the name of a resource. The values are the selectors with which get lists those resources.
	flagsOfFamilies = map[string]string{
		"environment": "environments", "from-environment": "environments", "to-environment": "environments", "promote-from": "environments",
		"with-environment": "environments",
		"unit":             "units", "producer": "units", "stack": "stacks", "template": "stacktemplates", "candidate": "candidates",
	}
	// flagsOfRevisions take commits of the desired branch.
	flagsOfRevisions = []string{"desired-revision", "from-revision", "to-revision"}
	flagsOfBranches  = []string{"desired-ref", "observed-ref", "candidate-ref"}
	// flagsOfSources take commits of the source.
	flagsOfSources = []string{"source-revision", "hotfix"}
	flagsOfChoices = map[string][]string{
		"change-gate": {"none", "pullRequest"}, "write-format": {"yaml", "json"},
		"fail-on": {"waiting", "stuck", "unpublished", "stale", "destroy"},
	}
)

// completeFlags registers the flag completions of a command and its subcommands.
func (o *globalOptions) completeFlags(command *cobra.Command) {
	for _, sub := range command.Commands() {
		o.completeFlags(sub)
	}
	complete := func(flag string, candidates func(c *cobra.Command) []string) {
		if command.Flags().Lookup(flag) == nil && command.PersistentFlags().Lookup(flag) == nil {
			return
		}
		_ = command.RegisterFlagCompletionFunc(flag, func(c *cobra.Command, _ []string, _ string) ([]string, cobra.ShellCompDirective) {
			return candidates(c), cobra.ShellCompDirectiveNoFileComp
		}) // fails only if one is registered already
	}
	for flag, selector := range flagsOfFamilies {
		complete(flag, func(c *cobra.Command) []string { return o.completeNames(c, selector) })
	}
	complete("service", o.completeServices)
	for _, flag := range flagsOfRevisions {
		complete(flag, o.completeRevisions)
	}
	releases := func(c *cobra.Command) []string {
		_, tags := o.knownNames(c)
		return append(o.completeRevisions(c), tags...)
	}
	complete("release", releases)
	complete("to", func(c *cobra.Command) []string { return append(releases(c), releaselookup.Previous) })
	for _, flag := range flagsOfBranches {
		complete(flag, func(c *cobra.Command) []string { branches, _ := o.knownNames(c); return branches })
	}
	for _, flag := range flagsOfSources {
		complete(flag, func(c *cobra.Command) []string {
			branches, tags := o.knownNames(c)
			return slices.Concat([]string{"HEAD"}, tags, branches)
		})
	}
	for flag, choices := range flagsOfChoices {
		complete(flag, func(*cobra.Command) []string { return choices })
	}
	for _, option := range params.Options {
		if option.Choices != nil {
			complete(option.FlagName(), func(*cobra.Command) []string { return option.Choices })
		}
	}
	complete("output", func(c *cobra.Command) []string {
		switch c.Name() {
		case "get":
			return inspect.Outputs()
		case "dependencies":
			return []string{"tree", "list", "json", "yaml", "mermaid", "dot"}
		case "validate":
			return []string{"text", "json", "yaml", "github", "sarif"}
		}
		return []string{"text", "json", "yaml"}
	})
	complete("from", func(*cobra.Command) []string { return inspect.DependencySources() })
	if command.Name() == "delete" || (command.HasParent() && command.Parent().Name() == "delete") {
		complete("name", func(c *cobra.Command) []string { return o.completeNames(c, c.Name()+"s") })
	}
}

// completeServices returns the services of the selected environment, or of all.
func (o *globalOptions) completeServices(c *cobra.Command) (services []string) {
	o.offline = true
	_ = o.withEngine(c, func(ctx context.Context, e *engine.Engine) error { // completion prints no errors
		environments, err := selectedEnvironments(c, e)
		for _, name := range environments {
			names, _ := e.Services.Names(ctx, name)
			services = append(services, names...)
		}
		return err
	})
	slices.Sort(services)
	return slices.Compact(services)
}

// completeRevisions returns recent desired commits with their descriptions.
func (o *globalOptions) completeRevisions(c *cobra.Command) (revisions []string) {
	o.offline = true
	_ = o.withEngine(c, func(ctx context.Context, e *engine.Engine) error { // completion prints no errors
		var t environment.Target
		for _, flag := range []string{"from-environment", "environment"} {
			// In promote, --environment is an alias of --to-environment, but the revisions belong to the source. The test of f.Name skips it.
			if f := c.Flags().Lookup(flag); f != nil && f.Name == flag && t.Environment == "" {
				t.Environment = f.Value.String()
			}
		}
		if t.Environment == "" {
			known, err := e.Inspect.Get(ctx, inspect.Query{Selector: "environments", Output: inspect.Name})
			if err != nil || len(known.Items) != 1 {
				return err
			}
			t.Environment = known.Items[0].Name
		}
		events, err := e.Inspect.History(ctx, t, "", 20)
		for _, event := range events {
			revisions = append(revisions, cobra.CompletionWithDesc(event.Revision[:min(12, len(event.Revision))], event.What))
		}
		return err
	})
	return revisions
}

// knownNames returns the branches and tags of the clone.
func (o *globalOptions) knownNames(c *cobra.Command) (branches, tags []string) {
	o.offline = true
	_ = o.withEngine(c, func(_ context.Context, e *engine.Engine) error { // completion prints no errors
		branches, tags = e.Checkout.KnownNames()
		return nil
	})
	return branches, tags
}
