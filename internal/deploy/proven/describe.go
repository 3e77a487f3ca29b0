package proven

import (
	"context"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion"
	"github.com/gitopsctr/gitopsctr/internal/report"
)

// describe adds the notes and warnings that tell the user which commits the released Units gain, lose or do not get yet. Units with the
// same message share one note. It also refuses a hotfix whose code would not be deployed.
func (c *chooser) describe(ctx context.Context) error {
	var notes, warnings findings
	tracer := c.history().NewTracer()
	for _, name := range c.release.Names() {
		u := c.units[name]
		if err := c.proveOwnBuild(ctx, tracer, u); err != nil {
			return err
		}
		if u.choice.Unproven != "" && u.choice.Unproven != c.previous.Unit(name).Unproven {
			c.release.Unproven = append(c.release.Unproven, name+": "+u.choice.Unproven)
		}
		if err := c.describeBuilds(ctx, tracer, u, &notes, &warnings); err != nil {
			return err
		}
		if u.choice.Revision == "" {
			continue
		}
		if err := c.describeBrought(ctx, tracer, u, &notes, &warnings); err != nil {
			return err
		}
		if err := c.describeOmitted(ctx, u, &notes); err != nil {
			return err
		}
	}
	if !c.isPatch() {
		for _, s := range c.documents.Stacks {
			if err := c.describeParameters(ctx, tracer, s, &warnings); err != nil {
				return err
			}
		}
	}
	c.release.Notes = append(c.release.Notes, notes.notes()...)
	c.release.Warnings = append(c.release.Warnings, warnings.notes()...)
	return nil
}

func (c *chooser) history() promotion.Reader { return promotion.Reader{Store: c.reader.Store} }

// describeBuilds lists the commits that a Unit gains and loses with the Artifacts that it takes from the source.
func (c *chooser) describeBuilds(ctx context.Context, tracer *promotion.Tracer, u *unit, notes, warnings *findings) error {
	builds, err := c.promotedBuilds(ctx, tracer, u)
	if err != nil {
		return err
	}
	if c.Selection.Hotfix {
		if err := c.checkFixedCode(ctx, tracer, u, builds); err != nil {
			return err
		}
	}
	if u.choice.Promotion.Environment != "" { // it keeps the values of an earlier promotion, so its Artifacts do not change
		return nil
	}
	values := promotedValues{unit: u.Name(), reads: c.promotedReads(u)}
	if u.current != nil {
		values.has = u.current.Spec.Texts()
	}
	c.release.promotedValues = append(c.release.promotedValues, values)
	for _, build := range builds {
		current, err := c.runningVersion(ctx, tracer, u, build.Inputs)
		if err != nil {
			return err
		}
		if current == "" || !c.files.Exist(ctx, build.Inputs.Source, build.Revision()) {
			notes.add("BRINGS", u.Name(), "the files of commit "+report.Abbreviate(build.Revision()))
			continue
		}
		if _, err := c.describeMove(ctx, u, build.Inputs.At(current), build.Revision(), notes, warnings); err != nil {
			return err
		}
	}
	return nil
}

// runningVersion returns the source commit of the given files as a Unit of the target has them deployed, either as its own source or
// built into an Artifact. It returns "" if the Unit does not use them, or the commit cannot be read.
func (c *chooser) runningVersion(ctx context.Context, tracer *promotion.Tracer, u *unit, files inputs.Unit) (string, error) {
	if u.current == nil {
		return "", nil
	}
	running, err := c.running(ctx, tracer, u.current.Name)
	if err != nil {
		return "", err
	}
	if revision := promotion.VersionOf(files, running); revision != "" && c.files.Exist(ctx, files.Source, revision) {
		return revision, nil
	}
	return "", nil
}

// describeBrought lists the commits that a Unit's own files gain and lose. It warns if the promotion brings changes that the commit of
// the documents has since reverted.
func (c *chooser) describeBrought(ctx context.Context, tracer *promotion.Tracer, u *unit, notes, warnings *findings) (err error) {
	current := c.currentRevision(ctx, u)
	if current == "" { // the Unit may have run these files before, in an image that it copied
		if current, err = c.runningVersion(ctx, tracer, u, c.inputsOf(u)); err != nil {
			return err
		}
	}
	if current == "" {
		notes.add("BRINGS", u.Name(), "the files of commit "+report.Abbreviate(u.choice.Revision))
		return nil
	}
	brought, err := c.describeMove(ctx, u, c.inputsOf(u).At(current), u.choice.Revision, notes, warnings)
	if err != nil || len(brought) == 0 {
		return err
	}
	pending, err := c.files.Changed(ctx, c.inputsOf(u), current, c.requestedRevision(u))
	if reverted := without(brought, pending); len(reverted) > 0 {
		warnings.add("RESTORES", u.Name(), fmt.Sprintf("this brings changes to %s that commit %s no longer has", wording.Some(reverted, 5),
			report.Abbreviate(c.requestedRevision(u))))
	}
	return err
}

// describeMove lists the commits that a Unit gains and loses when the input files has move from their present commit to the commit
// chosen. If any commit is gained, it returns the files that change.
func (c *chooser) describeMove(ctx context.Context, u *unit, has inputs.Unit, chosen string, notes, warnings *findings) ([]string, error) {
	current := has.Source.Revision
	files, err := c.files.Changed(ctx, has, current, chosen)
	if err != nil || len(files) == 0 {
		return nil, err
	}
	gained, err := c.history().Commits(ctx, chosen, files, current)
	if err != nil {
		return nil, err
	}
	lost, err := c.history().Commits(ctx, current, files, chosen)
	if err != nil {
		return nil, err
	}
	if lost != "" {
		warnings.add("DROPS", u.Name(), fmt.Sprintf("%s, which %s has now", lost, c.Target.Environment))
	}
	if gained == "" {
		return nil, nil
	}
	notes.add("BRINGS", u.Name(), gained)
	return files, nil
}

// describeOmitted lists the commits that the promotion holds back from a Unit, and names the files among their changes that only the
// target uses.
func (c *chooser) describeOmitted(ctx context.Context, u *unit, notes *findings) error {
	if c.Selection.Hotfix { // a hotfix holds back none of its commits
		return nil
	}
	files, err := c.files.Changed(ctx, c.inputsOf(u), u.choice.Revision, c.requestedRevision(u))
	if err != nil || len(files) == 0 {
		return err
	}
	commits, err := c.history().Commits(ctx, c.requestedRevision(u), files, u.choice.Revision)
	if err != nil {
		return err
	}
	if c.Selection.Setting {
		notes.add("OMITS", u.Name(), commits)
		return nil
	}
	shared, err := c.unprovenFiles(ctx, u, c.requestedRevision(u))
	text := fmt.Sprintf("%s, because %s does not run that version of %s", commits, c.From.Environment, wording.Some(shared, 3))
	if own := slices.DeleteFunc(files, func(file string) bool { return contains(shared, file) }); len(own) > 0 {
		text += fmt.Sprintf("; that includes the changes to %s, which only %s uses", wording.Some(own, 3), c.Target.Environment)
	}
	notes.add("OMITS", u.Name(), text)
	return err
}

// findings collects messages about Units, in the order in which they were first added. Units with the same message share an entry.
type findings []finding

type finding struct {
	word, text string
	units      []string
}

// add records a message about a Unit, unless the text is empty. word is the label of the log line.
func (f *findings) add(word, unit, text string) {
	if text == "" {
		return
	}
	i := slices.IndexFunc(*f, func(other finding) bool { return other.word == word && other.text == text })
	if i < 0 {
		*f = append(*f, finding{word, text, []string{unit}})
		return
	}
	if entry := &(*f)[i]; !slices.Contains(entry.units, unit) {
		entry.units = append(entry.units, unit)
	}
}

func (f *findings) notes() (notes []report.Note) {
	for _, one := range *f {
		notes = append(notes, report.Notef(one.word, "%s: %s", wording.Some(one.units, 10), one.text))
	}
	return notes
}
