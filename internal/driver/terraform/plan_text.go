package terraform

import (
	"io"
	"regexp"
	"strconv"
	"strings"

	tfjson "github.com/hashicorp/terraform-json"
)

// Landmarks in the output of plan. Values are always indented further, so they cannot be mistaken for these.
var (
	planHeading = regexp.MustCompile(`^(No changes\.|Note: Objects have changed outside|Changes to Outputs:|Plan: |` +
		`(Terraform|OpenTofu) (used the selected providers|will perform the following))`)
	planFooter     = regexp.MustCompile(`^(Warning: |Saved the plan to|Note: You didn't use|Releasing state lock)`)
	actionsHeading = regexp.MustCompile(`(?m)^((Terraform|OpenTofu) will perform the following actions|Changes to Outputs):`)
	resourceLine   = regexp.MustCompile(`^ {1,2}# ((?:[^\s"(]|"(?:[^"\\]|\\.)*")+)(?: \(deposed object (\w+)\))? (.*)`)
	outputLine     = regexp.MustCompile(`^  [-+~] (\S+) += `)
	totalsLine     = regexp.MustCompile(`^Plan: .*?(\d+) to add, (\d+) to change, (\d+) to destroy`)
	colorCode      = regexp.MustCompile(`\x1b\[[0-9;]*m`)
)

// A planSection copies the plan itself out of the tool's output, without refresh progress and warnings. It takes whole lines.
type planSection struct {
	to     io.Writer
	inside bool
	err    error
}

func (s *planSection) Write(line []byte) (int, error) {
	plain := colorCode.ReplaceAll(line, nil)
	s.inside = s.inside && !planFooter.Match(plain) || planHeading.Match(plain)
	if s.inside && s.err == nil {
		_, s.err = s.to.Write(plain)
	}
	return len(line), nil
}

// actions returns the part of the plan text that lists the changes, or "" if there are none.
func (p *plan) actions() string {
	if at := actionsHeading.FindStringIndex(p.text); at != nil {
		return p.text[at[0]:]
	}
	return ""
}

// planOutput collects facts from the output of one plan command. It takes whole lines.
type planOutput struct {
	warnings warningReader
	exitCode int

	remote      bool // the plan ran on HCP Terraform
	cannotSave  bool // the backend rejected -out
	refreshed   bool // the tool began to refresh a resource
	targeted    bool // the plan covers only some resources
	noChanges   bool // the tool printed "No changes."
	hasChanges  bool // the tool printed changes
	showsValues bool // the tool printed a warning or changes made outside

	// parsed holds the changes as printed. It is used for remote runs that have no JSON plan.
	parsed    *plan
	inOutputs bool
}

// empty requires the exit code and the text to agree, because wrappers turn exit code 2 into 0.
func (o *planOutput) empty() bool { return o.exitCode == 0 && o.noChanges && !o.hasChanges }

func (o *planOutput) Write(p []byte) (int, error) {
	line := strings.TrimRight(colorCode.ReplaceAllString(string(p), ""), "\r\n")
	o.warnings.line(line)
	switch {
	case strings.HasPrefix(line, "Running plan in "):
		o.remote = true
	case strings.HasPrefix(line, "Error: Saving a generated plan is currently not supported"):
		o.cannotSave = true
	case strings.HasPrefix(line, "No changes."):
		o.noChanges = true
	case strings.HasPrefix(line, "Warning: "), strings.HasPrefix(line, "Note: Objects have changed"):
		o.showsValues, o.inOutputs = true, false
		o.targeted = o.targeted || strings.HasPrefix(line, "Warning: Resource targeting is in effect")
	case planHeading.MatchString(line):
		o.hasChanges, o.inOutputs = true, line == "Changes to Outputs:"
	case strings.Contains(line, ": Refreshing state..."):
		o.refreshed = true
	}
	if o.remote {
		o.parse(line)
	}
	return len(p), nil
}

func (o *planOutput) parse(line string) {
	changes := &o.parsed.changes
	if m := outputLine.FindStringSubmatch(line); m != nil && o.inOutputs {
		o.parsed.addOutput(m[1])
	} else if m := resourceLine.FindStringSubmatch(line); m != nil {
		o.parseResource(&tfjson.ResourceChange{Address: m[1], DeposedKey: m[2], Change: &tfjson.Change{}}, m[3])
	} else if m := totalsLine.FindStringSubmatch(line); m != nil {
		// The totals also count resources whose wording is not recognized.
		add, _ := strconv.Atoi(m[1])
		update, _ := strconv.Atoi(m[2])
		destroy, _ := strconv.Atoi(m[3])
		changes.Create = max(changes.Create, add-changes.Replace)
		changes.Update = max(changes.Update, update)
		changes.Destroy = max(changes.Destroy, destroy-changes.Replace)
	}
}

func (o *planOutput) parseResource(r *tfjson.ResourceChange, phrase string) {
	switch target, moved := strings.CutPrefix(phrase, "has moved to "); {
	case moved:
		r.PreviousAddress, r.Address = r.Address, target
	case phrase == "has changed":
		o.parsed.addExternal(r.Address, "update")
	case phrase == "has been deleted":
		o.parsed.addExternal(r.Address, "destroy")
	case phrase == "will be created":
		r.Change.Actions = tfjson.Actions{tfjson.ActionCreate}
	case phrase == "will be updated in-place":
		r.Change.Actions = tfjson.Actions{tfjson.ActionUpdate}
	case phrase == "will be destroyed":
		r.Change.Actions = tfjson.Actions{tfjson.ActionDelete}
	case phrase == "will be imported":
		r.Change.Importing = &tfjson.Importing{}
	case strings.Contains(phrase, "be replaced"):
		r.Change.Actions = tfjson.Actions{tfjson.ActionDelete, tfjson.ActionCreate}
	case strings.HasPrefix(phrase, "will no longer be managed"), strings.HasPrefix(phrase, "will be removed from"):
		r.Change.Actions = tfjson.Actions{tfjson.ActionForget}
	}
	o.parsed.add(r)
}
