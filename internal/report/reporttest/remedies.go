package reporttest

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// A formEntry pairs a command that a page may name with the words by which the page offers the same in the form.
type formEntry struct{ command, offer *regexp.Regexp }

// argument matches the text between the words of one command.
const argument = "[^\n;,`]*?"

// option matches an option, and the command that it belongs to.
func option(name, offer string) formEntry {
	return formEntry{regexp.MustCompile(`(?:gitopsctr ` + argument + `)?` + name), regexp.MustCompile(offer)}
}

func subcommand(name, offer string) formEntry {
	return formEntry{regexp.MustCompile(`gitopsctr ` + name + `\b`), regexp.MustCompile(offer)}
}

func formOperation(names string) string { return "operations? `?(?:" + names + ")(?:[^a-z-]|$)" }

// formEntries has the options first, because they decide which entry a command corresponds to.
var formEntries = []formEntry{
	option(`--reapply(?: --accept-new-result)?`, formOperation("reapply")),
	option(`--rebuild\b`, formOperation("rebuild-without-state")+`|the input rebuild`), // of a scheduled step, which a pull request adds
	option(`--replace\b`, formOperation("replace-resource")),
	option(`--cancel\b`, formOperation("cancel-delete")),
	option(`--keep-resources`, "`approve` set to `keep-resources`"),
	option(`--torn-down-by-hand`, formOperation("confirm-destroyed")),
	option(`--approve\b`, "`approve` set to"),
	option(`--allow-empty`, `the input allow-empty`), // a pull request adds it to the workflow, as it has added the partition
	option(`--allow-older-source`, `roll back, or use`),
	option(`--allow-unpushed`, `\bpush\b`), // a job has only pushed commits
	option(`-- force-unlock`, formOperation("unlock-state")),
	option(`-- state push`, formOperation("push-unsaved-state|confirm-state-stored")),
	option(`--confirm-dealt-with`, formOperation("confirm-state-stored")),
	option(`--confirm-stopped`, formOperation("release-lease")),
	subcommand(`recover ended-runs`, formOperation("recover")),
	subcommand(`reconcile`, formOperation("reapply")),
	subcommand(`delete`, formOperation("delete|delete-removed")),
	subcommand(`(?:converge|apply)`, formOperation("converge")+`|run the job again`),
	subcommand(`promote`, formOperation("plan-promotion|promote")),
	subcommand(`rollback`, formOperation("rollback")),
	subcommand(`hold`, formOperation("hold")),
	subcommand(`lift-hold`, formOperation("lift-hold")),
	subcommand(`status`, formOperation("status")),
}

var (
	// quotedOption matches the quotation of an option that the user has given.
	quotedOption = regexp.MustCompile(`^ +> (?:&#8203;)?--[a-z-]+\s*$`)
	// otherCommand matches the remaining commands and overrides, which the form lacks. It omits those that only use the user's checkout,
	// such as create, because their result is a pull request.
	otherCommand = regexp.MustCompile(`gitopsctr (?:exec|get|plan|verify|history|recover)\b|--allow-[a-z-]+`)
)

// An administratorTask is a problem that the form cannot solve. Some words identify it on a page.
type administratorTask struct {
	words    string
	commands *regexp.Regexp
}

// administratorTasks are the exceptions of CheckRemedies. docs/guides/runbooks.md lists them for users.
var administratorTasks = []administratorTask{
	// Without leases, only the machine of the failed run knows of its unsaved state.
	{"start no deployment until an administrator has stored the state", regexp.MustCompile(`gitopsctr (?:exec|recover state) .*`)},
	// A killed run has left its state on a machine that is used again.
	{"left a state that the backend did not take", regexp.MustCompile(`gitopsctr recover state .*`)},
	// The form deploys a selection with its producers, so a held producer must be released first.
	{"--with-dependencies=false", regexp.MustCompile(`gitopsctr [^;]*--with-dependencies=false`)},
	// An environment whose document was removed has no job.
	{"restore it and run this before removing it again", regexp.MustCompile(`before removing it again: .*`)},
	// A StackTemplate has no resources, so it may as well stay.
	{"is not authored any more, and stays until it is deleted", regexp.MustCompile(`gitopsctr delete stacktemplate`)},
	// The observed branch was edited.
	{"restore it on the observed branch", regexp.MustCompile("deploy the producer again with `?gitopsctr reconcile .* --reapply")},
}

// CheckRemedies returns an error for each command on a page of the generated workflow that its reader cannot run. The reader has only the
// form and pull requests, so the page must offer the form's entry too, unless the problem is one of the administratorTasks.
func CheckRemedies(page string) error {
	var faults []error
	for line := range strings.Lines(page) {
		rest := withoutExceptions(line, page)
		var missing []string
		for _, entry := range formEntries {
			if advised := entry.command.FindAllString(rest, -1); len(advised) > 0 && !entry.offer.MatchString(page) {
				missing = append(missing, advised...)
			}
			rest = entry.command.ReplaceAllString(rest, "")
		}
		for _, advised := range slices.Concat(missing, otherCommand.FindAllString(rest, -1)) {
			faults = append(faults, fmt.Errorf("the page advises %q, but no entry of the form for it: %s", advised, strings.TrimSpace(line)))
		}
	}
	return errors.Join(faults...)
}

// withoutExceptions removes the commands that need no entry from a line of a page.
func withoutExceptions(line, page string) string {
	mayHaveCommand := strings.Contains(line, "gitopsctr ") || strings.Contains(line, "--")
	if !mayHaveCommand || quotedOption.MatchString(line) {
		return ""
	}
	for _, task := range administratorTasks {
		if strings.Contains(page, task.words) {
			line = task.commands.ReplaceAllString(line, "")
		}
	}
	return line
}
