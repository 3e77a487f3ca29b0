package status

import (
	"context"
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/difference"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
	"github.com/gitopsctr/gitopsctr/internal/state/unitresult"
)

// maxLinesPerKind limits the lines of each kind in a short explanation.
const maxLinesPerKind = 5

// An explainer finds the reasons that status prints for a READY Unit, which is one that needs to run. It compares the Unit's desired
// document with the one that was last deployed, and lists the fields, commits and files that changed. It omits data that it cannot read,
// such as a missing commit.
type explainer struct {
	reader  *Reader
	view    *environment.View
	verbose bool
	files   *inputs.Comparer
}

func (r *Reader) newExplainer(view *environment.View, verbose bool) *explainer {
	return &explainer{reader: r, view: view, verbose: verbose, files: r.Comparer().WithForeignSettings()}
}

// explain returns the lines that status prints below a Unit: why it is ready and, if verbose, its template.
func (x *explainer) explain(ctx context.Context, status observed.Status) ([]report.Note, error) {
	notes, err := x.explainReady(ctx, status)
	if err != nil {
		return notes, err
	}
	if u := x.view.State.Unit(status.Unit); u != nil && x.verbose {
		if template := unitresult.TemplateOf(x.view.State, u); template != "" {
			notes = append(notes, report.Note{Word: "TEMPLATE", Text: template})
		}
	}
	return notes, nil
}

// explainReady returns the explanation of a ready Unit, and nothing for other Units.
func (x *explainer) explainReady(ctx context.Context, status observed.Status) ([]report.Note, error) {
	if status.Condition != observed.Ready {
		return nil, nil
	}
	receipt, err := x.view.State.Receipt(status.Unit)
	if err != nil {
		return nil, err
	}
	current := x.view.State.Unit(status.Unit)
	if receipt != nil && current != nil && receipt.Current(current.Blob) {
		return nil, nil // the document is unchanged; the attempt record is the explanation
	}
	var prior *resource.Unit
	if receipt != nil && current != nil {
		prior = x.reader.Environments.UnitAt(ctx, receipt.DesiredRevision, status.Unit)
	}
	if prior == nil {
		return []report.Note{{Word: "CAUSE", Text: "no prior desired unit is available for comparison", Routine: true}}, nil
	}
	before := prior.SourceRevision()
	now := current.SourceRevision()
	notes := []report.Note{
		{Word: "LAST", Text: "desired " + x.described(ctx, receipt.DesiredRevision) + "; source " + x.described(ctx, before), Routine: true},
		{Word: "CURRENT", Text: "desired " + x.described(ctx, x.view.Desired.Revision()) + "; source " + x.described(ctx, now), Routine: true},
	}
	deployed := difference.Version{Kind: prior.Kind, Spec: prior.Spec}
	if commit := x.reader.Commit(ctx, receipt.DesiredRevision); commit != nil {
		deployed.References = references.Read(commit, status.Unit, prior.Spec)
	}
	d := difference.Between(deployed, difference.Stored(x.view.State, current))
	if before != "" && now != "" {
		d.Files = x.files.Difference(ctx, inputs.OfDesired(x.view.Environment, current.Unit), before, now)
	}
	files := d.Files.All
	notes = append(notes, x.causeLines(d.Causes().Or(reason.ContentChanged.List()))...)
	if len(files) > 0 {
		notes = append(notes, x.lines("COMMIT", x.appendCommits(ctx, nil, now, files, []string{before}))...)
	}
	notes = append(notes, x.lines("FILE", x.nameStatus(ctx, before, now, files))...)
	return append(notes, x.lines("FIELD", difference.Fields(resource.SpecValues(prior.Spec), resource.SpecValues(current.Spec)))...), nil
}

// causeLines returns a line for each cause, with its plain words for a brief report.
func (x *explainer) causeLines(causes reason.List) []report.Note {
	var texts, plain []string
	for _, cause := range causes {
		texts = append(texts, reason.List{cause}.String())
		plain = append(plain, reason.List{cause}.Plain(nil))
	}
	notes := x.lines("CAUSE", texts)
	for i, brief := range x.lines("CAUSE", plain) {
		notes[i].Brief = brief.Text
	}
	return notes
}

func (x *explainer) lines(word string, texts []string) []report.Note {
	return limited(word, texts, x.verbose)
}

// limited returns a note for each text. Unless verbose, it keeps the first maxLinesPerKind and adds a note that counts the rest.
func limited(word string, texts []string, verbose bool) []report.Note {
	shown := len(texts)
	if !verbose && shown > maxLinesPerKind {
		shown = maxLinesPerKind
	}
	notes := make([]report.Note, 0, shown+1)
	for _, text := range texts[:shown] {
		notes = append(notes, report.Note{Word: word, Text: text})
	}
	if left := len(texts) - shown; left > 0 {
		notes = append(notes, report.Note{Word: word, Text: fmt.Sprintf("... and %d more; use --verbose to show all", left)})
	}
	return notes
}

// described returns a short revision with its commit subject, if available.
func (x *explainer) described(ctx context.Context, revision string) string {
	if revision == "" {
		return "none"
	}
	text := report.Abbreviate(revision)
	if snapshot, err := x.reader.Environments.Store.SourceSnapshot(ctx, revision); err == nil && snapshot.Subject() != "" {
		text += " (" + snapshot.Subject() + ")"
	}
	return text
}

// maxCommits bounds the number of commits in an explanation.
const maxCommits = 200

// nameStatus returns a line for each changed file: "M", "A" or "D", a tab, and the path.
func (x *explainer) nameStatus(ctx context.Context, before, now string, files []string) (lines []string) {
	lacks := func(revision, file string) bool {
		commit, err := x.reader.Environments.Store.SourceSnapshot(ctx, revision)
		if err != nil {
			return false
		}
		_, exists := commit.Blob(file)
		return !exists
	}
	for _, file := range files {
		switch {
		case lacks(before, file):
			lines = append(lines, "A\t"+file)
		case lacks(now, file):
			lines = append(lines, "D\t"+file)
		default:
			lines = append(lines, "M\t"+file)
		}
	}
	return lines
}

// appendCommits appends the commits of head that change the sorted files and that the known commits lack. It replaces a merge with the
// commits of its branches, and omits unreadable commits.
func (x *explainer) appendCommits(ctx context.Context, out []string, head string, files, known []string) []string {
	store := x.reader.Environments.Store
	_ = store.Changes(ctx, head, files, known, func(c gitstate.LogEntry) (bool, error) {
		header, err := store.History.Header(ctx, c.Revision)
		if err != nil {
			return false, err
		}
		if len(header.Parents) == 1 {
			out = append(out, report.Abbreviate(c.Revision)+" "+c.Subject)
		}
		for _, branch := range header.Parents[1:] {
			out = x.appendCommits(ctx, out, branch, files, append([]string{c.Parent}, known...))
		}
		return len(out) < maxCommits, nil
	})
	return out
}
