package cli

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/engine/setup"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/adopt"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/application"
)

const releaseExamples = `commit each release there:  image: shop:1.4.2
or read an OciImages Unit:  image: {fromArtifact: {unit: UNIT, name: containers,
                              apiVersion: artifact.gitopsctr.io/v1, kind: ContainerImages, pointer: /images/NAME/uri}}`

// printInit prints the written paths, or their contents in a dry run, followed by the next steps.
func (o *globalOptions) printInit(c *cobra.Command, result setup.InitResult, dry bool) error {
	if err := o.printFiles(result.Files, dry); err != nil {
		return err
	}
	for _, file := range result.Removed {
		o.printProse("REMOVE", file+", which an earlier init wrote")
	}
	o.printNotes(result.Notes)
	if slices.ContainsFunc(result.Notes, adopt.SuggestsJobVariable) {
		o.printProse("NOTE", "a new value of a job variable starts no run, so keep an image or a version in the Unit's terraform.variables")
		o.printVerbatim(strings.Split(releaseExamples, "\n")...)
	}
	o.printGuards(result)
	o.printPending(c, result)
	o.printWarnings(result.Warnings)
	isNewGitHubFile := func(f setup.WrittenFile) bool { return !f.Kept && strings.HasPrefix(f.Path, ".github/") }
	if !dry && slices.ContainsFunc(result.Files, isNewGitHubFile) {
		o.printProse("SET UP", "gitopsctr create workflow lists the GitHub environments to protect before you push")
	}
	if result.Merges != nil {
		o.printMerges(*result.Merges, completingCommand(c, result))
	}
	o.printProse("DONE", result.Summary())
	o.printProse("NEXT", nextAfterInit(result, dry))
	return nil
}

// printMerges says which environments a merge deploys, and how to release one by promotion instead. command repeats this run.
func (o *globalOptions) printMerges(m setup.MergeAction, command string) {
	fact := "every merge to " + m.Branch + " deploys " + cmp.Or(wording.All(m.Deployed), "no environment")
	switch {
	case len(m.Promoted) == 1:
		fact += "; " + m.Promoted[0] + " deploys only promotions"
	case len(m.Promoted) > 1:
		fact += "; " + wording.All(m.Promoted) + " deploy only promotions"
	}
	switch {
	case m.Target != "":
		if len(m.Assumed) > 0 {
			command += " --environments " + strings.Join(m.Assumed, ",")
		}
		o.printProse("NOTE", fact, "to release "+m.Target+" by promotion instead, run this before you edit or commit the new files:")
		o.printVerbatim(singleLine(command + " --promote-from " + m.Target + "=" + m.Source))
	case len(m.Promoted) == 0:
		o.printProse("NOTE", fact, "to release an environment by promotion from another one instead, see docs/guides/promotion.md")
	default:
		o.printProse("NOTE", fact)
	}
}

// printGuards says which first deployments are compared with what runs.
func (o *globalOptions) printGuards(result setup.InitResult) {
	promise := "a first deployment that changes anything needs a reviewed plan or an approval"
	if result.UncheckedImages {
		promise += ", except for a connected image: to check that too, remove adoption: allow from the Environment's policy"
	}
	switch {
	case result.MarkedExisting > 0:
		o.printProse("MARK", wording.Count(result.MarkedExisting, "Unit")+" as existing, because the repository has CI, Atlantis, Argo CD or Flux configuration", promise)
	case result.Unmarked > 0:
		o.printProse("NOTE", "no Unit is marked as existing, because nothing shows that another job has deployed them",
			"if they are deployed, set existing: true in each spec, so that a wrong state or value blocks the first run")
	case result.Guarded > 0:
		o.printProse("NOTE", "a first deployment that changes the objects of another tool needs a reviewed plan or an approval")
	}
}

func (o *globalOptions) printFiles(files []setup.WrittenFile, dry bool) (err error) {
	for _, f := range files {
		switch {
		case f.Kept:
			o.printProse("KEEP", f.Path+" already exists")
		case dry:
			_, err = fmt.Fprintf(o.io.Out, "-- %s --\n%s", f.Path, f.Data)
		default:
			_, err = fmt.Fprintln(o.io.Out, f.Path)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func nextAfterInit(result setup.InitResult, dry bool) string {
	next := "gitopsctr validate; then commit on a new branch, push it, and preview the changes: gitopsctr plan"
	if len(result.Environments) > 1 {
		next += " -e " + result.Environments[0]
	}
	switch {
	case result.Skipped > 0:
		return "answer the LOOK AT lines with flags and run gitopsctr init again; --verbose lists every root"
	case dry:
		return "gitopsctr init writes these files"
	case len(result.Pending) > 0:
		return "run the command above; " + next
	}
	return next
}

// printPending lists the sources whose Units lack an answer, and prints the command that writes them.
func (o *globalOptions) printPending(c *cobra.Command, result setup.InitResult) {
	if len(result.Pending) == 0 {
		return
	}
	var sources, placeholders []string
	for _, p := range result.Pending {
		if !slices.Contains(sources, p.Source) {
			sources = append(sources, p.Source)
		}
	}
	for _, flag := range result.Missing {
		placeholders = append(placeholders, flag.Placeholder)
	}
	if o.verbose {
		o.printSingleCommands(result.Pending)
	} else {
		o.printProse("FOUND", singleLine(wording.Some(sources, 5)))
	}
	o.printProse("NOTE", "to write their Units, replace "+wording.All(placeholders)+" in this command; a value may contain {environment}")
	o.printVerbatim(singleLine(completingCommand(c, result)))
}

// printSingleCommands prints the create unit command of each Unit, in an order in which they can run.
func (o *globalOptions) printSingleCommands(pending []application.Pending) {
	for _, p := range pending {
		o.printProse("FOUND", singleLine(p.Source))
		if p.Command != "" {
			o.printVerbatim(singleLine(p.Command))
		}
	}
}

// completingCommand returns the command line of this run with the missing answers. It leaves out the answers that hold a secret, which
// no document gets anyway.
func completingCommand(c *cobra.Command, result setup.InitResult) string {
	words := []string{"gitopsctr init"}
	c.Flags().Visit(func(f *pflag.Flag) {
		values := []string{f.Value.String()}
		if list, isList := f.Value.(pflag.SliceValue); isList {
			values = list.GetSlice()
		}
		for _, value := range values {
			switch {
			case f.Name == "dry-run", f.Name == "verbose", slices.Contains(result.SecretAnswers, value):
			case f.Value.Type() != "bool":
				words = append(words, "--"+f.Name, wording.ShellWord(value))
			case value == "true":
				words = append(words, "--"+f.Name)
			}
		}
	})
	for _, flag := range result.Missing {
		words = append(words, "--"+flag.Name, flag.Placeholder)
	}
	return strings.Join(words, " ")
}

func (o *globalOptions) printNotes(notes []scaffold.Note) {
	for _, note := range notes {
		text := note.Short()
		examples := note.Examples[:min(len(note.Examples), 3)]
		if o.verbose {
			text = note.String()
			examples = note.Examples
		}
		o.printProse("LOOK AT", singleLine(text))
		for _, example := range examples {
			for line := range strings.SplitSeq(example, "\n") {
				o.printVerbatim(singleLine(line))
			}
		}
	}
}
