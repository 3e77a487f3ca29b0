package cli

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// commandSynonyms lists the names under which users look for our commands. They take precedence over similar spellings, which can
// mean the opposite: the nearest command to "unhold" is hold.
var commandSynonyms = []struct {
	names                []string
	command, explanation string
}{
	{[]string{"deploy", "sync", "up"}, "converge", "converge deploys all changed Units, and promote releases them to another environment"},
	{[]string{"release"}, "promote", "promote releases a service or a whole environment to the next environment"},
	{[]string{"revert", "undo", "restore", "demote"}, "rollback", "rollback --to previous restores the release before the current one"},
	{[]string{"freeze", "pause", "suspend", "lock"}, "hold", "hold stops changes to Units until you run lift-hold"},
	{[]string{"unhold", "unfreeze", "unpause", "resume", "lift"}, "lift-hold", "lift-hold resumes deployments after a rollback or a hold"},
	{[]string{"unlock", "force-unlock"}, "recover", "recover releases the Units that a killed run has locked, and lift-hold ends a hold"},
	{[]string{"drift"}, "verify", "verify detects drift, and converge --repair-drift repairs it"},
	{[]string{"destroy", "remove"}, "delete", "delete marks a Unit or Stack, and the next converge tears it down"},
	{[]string{"undelete"}, "delete", "delete unit NAME --cancel cancels a deletion that has not finished"},
	{[]string{"lint", "check"}, "validate", "validate checks the documents, and verify checks the live infrastructure"},
	{[]string{"list", "ls"}, "get", "get lists resources, as in gitopsctr get units"},
	{[]string{"output", "outputs"}, "get", "a Unit's Receipt has the outputs in its observeOutputs: " +
		"gitopsctr get receipt UNIT -o jsonpath='{.status.result.outputs.NAME}'\nTerraform's state has all: gitopsctr exec UNIT -- output"},
	{[]string{"log", "releases"}, "history", "history lists the releases of an environment"},
	{[]string{"logs"}, "status", "status shows each Unit's last failure and its job, whose log has the tool output"},
}

// flagSynonyms maps the flags of other tools to ours.
var flagSynonyms = map[string]string{"env": "environment", "auto-approve": "yes", "target": "unit", "parallelism": "max-parallel", "force": "reapply"}

// terraformFlags says where the values of Terraform's flags belong, for the commands that lack such a flag.
var terraformFlags = map[string]string{
	"var":            "set the variable in terraform.variables of the Unit's document, or as TF_VAR_NAME in the environment",
	"var-file":       "list the file in terraform.varFiles of the Unit's document",
	"backend-config": "put the setting in terraform.backend of the Unit's document, or list its file in terraform.backendFiles",
	"out":            "plan --out FILE saves the plans of all Units, and converge --reviewed FILE deploys them",
	"exclude":        "to keep a Unit out of deployments: gitopsctr hold -e ENVIRONMENT --unit UNIT --reason REASON",
	"replace":        "to replace a resource: gitopsctr reconcile -e ENVIRONMENT --unit UNIT --replace ADDRESS",
}

// singleDashError returns the usage error for the first long flag that has only one dash, as Terraform spells them, or nil. The parser
// takes such a flag for a group of one-letter flags, so its own error names another flag: -var is -v and -a, and -out=x is -o.
func singleDashError(root *cobra.Command, args []string) error {
	c, _, err := root.Find(args)
	if err != nil {
		return nil //nolint:nilerr // the caller reports the unknown command
	}
	for _, arg := range args {
		if arg == "--" {
			break
		}
		flag, _, _ := strings.Cut(arg, "=")
		name, hasDash := strings.CutPrefix(flag, "-")
		isLong := flagSynonyms[name] != "" || terraformFlags[name] != "" || c.Flags().Lookup(name) != nil
		if hasDash && isLong {
			return usageError(c, "unknown flag: "+flag+suggestFlag(c, name))
		}
	}
	return nil
}

// flagCaveat returns a line that says how a synonym differs from the flag of the other tool, or "".
func flagCaveat(c *cobra.Command, name string) string {
	switch {
	case name == "target":
		return "\n--unit selects a whole Unit, not a resource in it"
	case name == "auto-approve" && c.Name() == "apply":
		return "\napply only publishes the desired state; converge also deploys it"
	}
	return ""
}

// suggestCommand returns the end of the message about an unknown subcommand of c, or "" if it has no suggestion.
func suggestCommand(c *cobra.Command, name string) string {
	for _, synonym := range commandSynonyms {
		if !c.HasParent() && slices.Contains(synonym.names, name) {
			return didYouMean(synonym.command) + "\n" + synonym.explanation
		}
	}
	var known []string
	for _, sub := range c.Commands() {
		if sub.IsAvailableCommand() {
			known = append(known, sub.Name())
		}
	}
	if near := wording.Nearest(name, known); near != "" {
		return didYouMean(near)
	}
	if c.HasParent() {
		return "; it has " + strings.Join(known, ", ")
	}
	return ""
}

// suggestFlag returns the end of the message about an unknown flag, or "" if it has no suggestion. It tries a synonym or a flag of
// Terraform, then the only flag that the name abbreviates, and then a similar spelling.
func suggestFlag(c *cobra.Command, name string) string {
	if f := c.Flags().Lookup(flagSynonyms[name]); f != nil {
		return didYouMean("--"+f.Name) + flagCaveat(c, name)
	}
	if advice := terraformFlags[name]; advice != "" && c.Flags().Lookup(name) == nil {
		return "\n" + advice
	}
	deploysChanges := c.Name() == "converge" || c.Name() == "apply"
	if deploysChanges && (name == "force" || name == "reapply") {
		return "\nto run an unchanged Unit again: gitopsctr reconcile -e ENVIRONMENT --unit UNIT --reapply"
	}
	var known, abbreviated []string
	c.Flags().VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		known = append(known, f.Name)
		if strings.HasPrefix(f.Name, name) {
			abbreviated = append(abbreviated, f.Name)
		}
	})
	if len(abbreviated) == 1 {
		return didYouMean("--" + abbreviated[0])
	}
	if near := wording.Nearest(name, known); near != "" {
		return didYouMean("--" + near)
	}
	return ""
}

// suggestFlagForArgument returns the end of the message about arguments that a command does not take, as in "converge dev". It names
// the first flag that is still unset and could take them, or returns "".
func suggestFlagForArgument(c *cobra.Command, args []string) string {
	value := "NAME"
	if len(args) == 1 {
		value = args[0]
	}
	if f := c.Flags().Lookup("environment"); f != nil && !f.Changed {
		return fmt.Sprintf("; to select an environment, use --%s %s", f.Name, value)
	}
	if f := c.Flags().Lookup("unit"); f != nil && !f.Changed {
		return "; to select a Unit, use --unit " + value
	}
	return ""
}

func didYouMean(name string) string { return "; " + wording.Suggestion(name) }
