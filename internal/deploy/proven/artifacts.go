package proven

import (
	"context"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
)

// An image or a bundle that the target takes from the source environment is a promoted value. The application's files then belong to
// the Unit that built it, not to the Unit that deploys it. A promotion lists the commits of those files, and a hotfix cannot change
// them.

// promotedReads returns the values that a Unit takes from its promotion.
func (c *chooser) promotedReads(u *unit) []desired.PromotedRead {
	return u.PromotedReads(func(name string) bool { return c.units[name] != nil || c.Target.State.Unit(name) != nil })
}

// promotedBuilds returns the files of the Artifacts that a released Unit will take from its promotion.
func (c *chooser) promotedBuilds(ctx context.Context, tracer *promotion.Tracer, u *unit) ([]promotion.Files, error) {
	reads := c.promotedReads(u)
	if len(reads) == 0 {
		return nil, nil
	}
	source, err := tracer.Stage(c.From.Environment, c.Source.Desired)
	if err != nil {
		return nil, err
	}
	if kept := u.choice.Promotion; kept.Environment != "" { // a patch lets it keep the values of an earlier promotion
		if source, err = tracer.SourceOf(ctx, kept); source == nil {
			return nil, err
		}
	}
	return tracer.BuildsOf(ctx, source, reads...)
}

// running returns the files that a Unit runs in the target, including those of its Artifacts.
func (c *chooser) running(ctx context.Context, tracer *promotion.Tracer, name string) ([]promotion.Files, error) {
	target, err := tracer.Stage(c.Target.Environment, c.Target.Desired)
	if err != nil {
		return nil, err
	}
	return tracer.FilesRunBy(ctx, target, name)
}

// proveOwnBuild marks a Unit of a hotfix as unproven if it builds code that the source runs in another version. It covers the case that
// the source does not build the code itself, but runs it as a promoted Artifact. The Unit then has no counterpart with files, so
// chooseFiles had nothing to compare it with.
func (c *chooser) proveOwnBuild(ctx context.Context, tracer *promotion.Tracer, u *unit) error {
	compared := u.counterpart != nil && u.counterpart.Source() != nil
	if !c.Selection.Hotfix || !u.newFiles || compared {
		return nil
	}
	source, err := tracer.Stage(c.From.Environment, c.Source.Desired)
	if err != nil {
		return err
	}
	for _, name := range source.State.Names() {
		running, err := tracer.FilesRunBy(ctx, source, name)
		if err != nil {
			return err
		}
		ran := promotion.VersionOf(c.inputsOf(u), running)
		if ran != "" && !c.files.Same(ctx, c.inputsOf(u), ran, u.choice.Revision) {
			u.choice.Unproven = fmt.Sprintf("%s has not run %s of commit %s", c.From.Environment, u.Unit.Source().Path, report.Abbreviate(u.choice.Revision))
			c.release.Units[u.Name()] = u.choice
			return nil
		}
	}
	return nil
}

// checkFixedCode refuses a hotfix that changes the files of an Artifact built in another environment. The target would keep running that
// Artifact, so the fix would not be deployed. builds are the files of the Artifacts that u takes from the source. The Artifacts of u's
// producers that are not released are checked too.
func (c *chooser) checkFixedCode(ctx context.Context, tracer *promotion.Tracer, u *unit, builds []promotion.Files) error {
	for _, ref := range u.References() {
		if _, released := c.release.Units[ref.Unit]; released || ref.Kind != expression.FromArtifact {
			continue
		}
		copied, err := c.running(ctx, tracer, ref.Unit)
		if err != nil {
			return err
		}
		builds = slices.Concat(builds, copied)
	}
	for _, build := range builds {
		if build.Inputs.Environment == c.Target.Environment {
			continue
		}
		missing, err := c.missingFix(ctx, u, build)
		if err != nil {
			return err
		}
		if len(missing) > 0 {
			return fmt.Errorf("%s cannot be promoted: the hotfix changes %s, but %s would keep running what %s built from commit %s; "+
				"on the hotfix branch, let %s build %s itself, as \"Fix the code of a copied image\" in docs/guides/promotion.md shows",
				u.Name(), wording.Some(missing, 3), c.Target.Environment, build.Inputs.Environment, report.Abbreviate(build.Revision()),
				c.Target.Environment, build.Name)
		}
	}
	return nil
}

// missingFix returns the part of a hotfix that a build lacks: the build's input files that the hotfix has changed, and that the build has
// in another version. A file counts as changed only if the hotfix changed it after branching from the build's commit, and also after
// branching from the commit of the Unit's current documents.
func (c *chooser) missingFix(ctx context.Context, u *unit, build promotion.Files) ([]string, error) {
	if !c.files.Exist(ctx, build.Inputs.Source, build.Revision()) {
		return nil, nil
	}
	hotfix := c.documents.Revision
	missing, err := c.files.Changed(ctx, build.Inputs, build.Revision(), hotfix)
	if err != nil || len(missing) == 0 {
		return nil, err
	}
	for _, commit := range []string{build.Revision(), c.origin(u.formerName()).Document} {
		fork, err := c.mergeBase(ctx, commit)
		if err != nil {
			return nil, err
		}
		if fork == "" {
			continue
		}
		fixed, err := c.files.Changed(ctx, build.Inputs, fork, hotfix)
		if err != nil {
			return nil, err
		}
		missing = common(missing, fixed)
	}
	return slices.DeleteFunc(missing, func(file string) bool { return c.deploysBelow(build.Inputs.Source.Path, file) }), nil
}

// deploysBelow reports whether a file belongs to a Unit of the target whose directory is below dir. An image that is built from the
// root of the repository has every chart and module among its inputs, but a hotfix of those is not meant for the image.
func (c *chooser) deploysBelow(dir, file string) bool {
	isBelow := func(parent, child string) bool {
		parent = path.Clean(parent)
		child = path.Clean(child)
		return parent != child && (parent == "." || strings.HasPrefix(child, parent+"/"))
	}
	return slices.ContainsFunc(c.Target.State.Names(), func(name string) bool {
		src := c.Target.State.Unit(name).Source()
		return src != nil && isBelow(dir, src.Path) && isBelow(src.Path, file)
	})
}

// promotedValues holds the data that DescribeDigests needs about one released Unit.
type promotedValues struct {
	unit  string
	reads []desired.PromotedRead // the values that it reads from the pinned source
	has   []string               // the strings in its current spec
}

// DescribeDigests adds notes with the new digests that the Units get from the source. Call it after promotion.Reader.Prove, which may
// move the source to other Receipts.
func (r *Release) DescribeDigests(source *desired.Promotion) {
	var notes findings
	for _, v := range r.promotedValues {
		for _, read := range v.reads {
			value, err := source.Value(read)
			if err != nil {
				continue // the build reports it
			}
			for _, text := range value.Texts() {
				if strings.Contains(text, "@sha256:") && !slices.Contains(v.has, text) {
					notes.add("BRINGS", v.unit, text)
				}
			}
		}
	}
	r.Notes = append(r.Notes, notes.notes()...)
}
