package plans

import (
	"io"
	"regexp"
	"strconv"
	"strings"

	tfjson "github.com/hashicorp/terraform-json"
)

// Patterns for the lines that structure the output of plan. Values are always indented further, so they cannot match.
var (
	planHeading = regexp.MustCompile(`^(No changes\.|Note: Objects have changed outside|Changes to Outputs:|Plan: |` +
		`(Terraform|OpenTofu) (used the selected providers|will perform the following))`)
	planFooter     = regexp.MustCompile(`^(╷|Warning: |Saved the plan to|Note: You didn't use|Releasing state lock)`)
	actionsHeading = regexp.MustCompile(`(?m)^((Terraform|OpenTofu) will perform the following actions|Changes to Outputs):`)
	resourceLine   = regexp.MustCompile(`^ {1,2}# ((?:[^\s"(]|"(?:[^"\\]|\\.)*")+)(?: \(deposed object (\w+)\))? (.*)`)
	movedFromLine  = regexp.MustCompile(`^ {1,2}# \(moved from (.+)\)$`)
	outputLine     = regexp.MustCompile(`^  [-+~] (\S+) += `)
	totalsLine     = regexp.MustCompile(`^Plan: .*?(\d+) to add, (\d+) to change, (\d+) to destroy`)
	importsTotal   = regexp.MustCompile(`^Plan: (\d+) to import`)
	colorCode      = regexp.MustCompile(`\x1b\[[0-9;]*m`)
)

// IsHeading reports whether a line of the tool's output starts a part of the plan.
func IsHeading(line []byte) bool { return planHeading.Match(line) }

// A Section copies the plan itself out of the tool's output, without refresh progress and warnings. It takes whole lines.
type Section struct {
	To     io.Writer
	inside bool
	Err    error
}

func (s *Section) Write(line []byte) (int, error) {
	plain := colorCode.ReplaceAll(line, nil)
	switch {
	case planHeading.Match(plain):
		s.inside = true
	case s.inside && planFooter.Match(plain):
		s.inside = false
	}
	if s.inside && s.Err == nil {
		_, s.Err = s.To.Write(plain)
	}
	return len(line), nil
}

// Actions returns the part of the plan text that lists the changes, or "" if there are none.
func (p *Plan) Actions() string {
	if at := actionsHeading.FindStringIndex(p.Text); at != nil {
		return p.Text[at[0]:]
	}
	return ""
}

// An Output collects facts from the output of one plan command. It takes whole lines.
type Output struct {
	warnings WarningReader
	errors   errorReader
	ExitCode int
	// Refreshed counts the resources that the tool began to refresh.
	Refreshed int

	Remote      bool // the plan ran on HCP Terraform
	CannotSave  bool // the backend rejected -out
	Targeted    bool // the plan covers only some resources
	noChanges   bool // the tool printed "No changes."
	HasChanges  bool // the tool printed changes
	ShowsValues bool // the tool printed a warning or changes made outside

	// Parsed holds the changes as printed. It is used for remote runs that have no JSON plan.
	Parsed    *Plan
	inOutputs bool
}

// Empty reports whether the plan has no changes. The exit code and the text must agree, because wrappers turn exit code 2 into 0.
func (o *Output) Empty() bool { return o.ExitCode == 0 && o.noChanges && !o.HasChanges }

// FoundResources reports whether a remote run shows resources in the state. An imported resource is refreshed too, and may be updated or
// replaced, so only the resources beyond the number of imports count.
func (o *Output) FoundResources() bool {
	c := o.Parsed.Changes
	return max(o.Refreshed, c.Update+c.Replace+c.Destroy) > c.Import
}

func (o *Output) Write(p []byte) (int, error) {
	line := strings.TrimRight(colorCode.ReplaceAllString(string(p), ""), "\r\n")
	o.warnings.Line(line)
	line = withoutBorder(line)
	o.errors.line(line)
	switch {
	case strings.HasPrefix(line, "Running plan in "):
		o.Remote = true
	case strings.HasPrefix(line, "Error: Saving a generated plan is currently not supported"):
		o.CannotSave = true
	case strings.HasPrefix(line, "No changes."):
		o.noChanges = true
	case strings.HasPrefix(line, "Warning: "), strings.HasPrefix(line, "Note: Objects have changed"):
		o.ShowsValues = true
		o.inOutputs = false
		o.Targeted = o.Targeted || strings.HasPrefix(line, "Warning: Resource targeting is in effect")
	case planHeading.MatchString(line):
		o.HasChanges = true
		o.inOutputs = line == "Changes to Outputs:"
	case strings.Contains(line, ": Refreshing state..."):
		o.Refreshed++
	}
	if o.Remote {
		o.parse(line)
	}
	return len(p), nil
}

// parse adds the change that a line of a remote run describes to Parsed.
func (o *Output) parse(line string) {
	changes := &o.Parsed.Changes
	if m := outputLine.FindStringSubmatch(line); m != nil && o.inOutputs {
		o.Parsed.addOutput(m[1], strings.HasSuffix(line, " -> (known after apply)"))
	} else if m := resourceLine.FindStringSubmatch(line); m != nil {
		o.parseResource(&tfjson.ResourceChange{Address: m[1], DeposedKey: m[2], Change: &tfjson.Change{}}, m[3])
	} else if m := movedFromLine.FindStringSubmatch(line); m != nil && len(o.Parsed.Instances) > 0 {
		o.Parsed.Instances[len(o.Parsed.Instances)-1].Stored = m[1]
	} else if m := totalsLine.FindStringSubmatch(line); m != nil {
		// The totals also count resources whose wording is not recognized.
		add, _ := strconv.Atoi(m[1])
		update, _ := strconv.Atoi(m[2])
		destroy, _ := strconv.Atoi(m[3])
		changes.Create = max(changes.Create, add-changes.Replace)
		changes.Update = max(changes.Update, update)
		changes.Destroy = max(changes.Destroy, destroy-changes.Replace)
	}
	if m := importsTotal.FindStringSubmatch(line); m != nil {
		changes.Import, _ = strconv.Atoi(m[1])
	}
}

func (o *Output) parseResource(r *tfjson.ResourceChange, phrase string) {
	switch target, moved := strings.CutPrefix(phrase, "has moved to "); {
	case moved:
		r.PreviousAddress = r.Address
		r.Address = target
	case phrase == "has changed":
		o.Parsed.addExternal(r.Address, "update")
		return
	case phrase == "has been deleted":
		o.Parsed.addExternal(r.Address, "destroy")
		return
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
	o.Parsed.add(r)
}
