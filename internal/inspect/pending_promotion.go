package inspect

import (
	"cmp"
	"context"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/ownership"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/project/authored"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/promoted"
)

// A comparison finds the changes that a promotion would take from its source. It compares the two desired states and builds no
// candidate, so it renders nothing, and it does not see edits of the target's own documents.
type comparison struct {
	reader         *Reader
	source, target *environment.View
	// promotedRevision is the source's desired commit at the last promotion, or "". promoted is nil if it is not available.
	promotedRevision string
	promoted         *gitstate.Snapshot
	// record is nil unless the Units were promoted one at a time.
	record *promoted.Record
	files  sourceHistory
	// The roots are the Stacks and StackTemplates, by kind and name. promotedRoots are the source's, by desired commit.
	sourceRoots, targetRoots map[string]*observed.Root
	promotedRoots            map[string]map[string]*observed.Root
}

// newComparison compares with the source of the last promotion, or else the first allowed one. It returns nil without a source.
func (r *Reader) newComparison(target *environment.View, views map[string]*environment.View) *comparison {
	allowed := target.Configuration.AllowedSources
	c := &comparison{reader: r, target: target, source: views[cmp.Or(allowed...)],
		files: sourceHistory{reader: r, scope: target.Scope, analyzer: ownership.NewAnalyzer(r.Environments, r.Runner.Drivers)}}
	if last, err := promoted.Last(target.Desired); err == nil && last != nil && slices.Contains(allowed, last.Environment) {
		c.source, c.promotedRevision = views[last.Environment], last.DesiredRevision
	}
	if c.source == nil || c.source == target {
		return nil
	}
	c.record, _ = promoted.Read(target.Desired) // a promotion reports an invalid one
	return c
}

// promotedAt returns the source's desired commit at a Unit's last promotion, or "".
func (c *comparison) promotedAt(unit string) string {
	if p := c.record.Unit(unit).Promotion; p.Environment == c.source.Environment {
		return p.DesiredRevision
	}
	return c.promotedRevision
}

// commits lists the commits of this repository that pending reads.
func (c *comparison) commits() []string {
	commits := []string{c.promotedRevision}
	for _, name := range c.target.State.Names() {
		u := c.target.State.Unit(name)
		if revision := c.promotedAt(name); u.Metadata.Owner != nil && !slices.Contains(commits, revision) {
			commits = append(commits, revision)
		}
		if from, to, differ := c.revisions(u); differ && c.target.State.Roots.SourceRepository(u) == "." {
			commits = append(commits, from, to)
		}
	}
	return commits
}

// pending compares the named Units of the target, which may have no desired document yet.
func (c *comparison) pending(ctx context.Context, names []string) (*report.PendingPromotion, error) {
	c.readRoots(ctx)
	p := &report.PendingPromotion{Source: c.source.Environment, Unclean: []string{}, Changes: []report.PromotedChange{}}
	for _, name := range c.source.State.Names() {
		if status, err := c.source.State.Status(name); err != nil || !promotion.Promotable(c.source.Configuration, status) {
			p.Unclean = append(p.Unclean, name)
		}
	}
	for _, name := range names {
		switch u := c.target.State.Unit(name); {
		case u == nil && c.isNew(name):
			p.Changes = append(p.Changes, report.PromotedChange{Unit: name, Subject: "new Unit"})
		case u != nil && u.Metadata.Deletion == nil:
			p.Changes = slices.Concat(p.Changes, c.values(u), c.imports(u), c.template(ctx, u), c.sourceFiles(ctx, u))
		}
	}
	stacks, err := authored.ByName(c.reader.Environments.Work, authored.StacksOf(c.target.Project.EnvironmentsPath, c.target.Environment))
	for _, name := range slices.Sorted(maps.Keys(stacks)) {
		if c.targetRoots["Stack "+name] == nil && c.sourceRoots["Stack "+name] != nil {
			p.Changes = append(p.Changes, report.PromotedChange{Unit: name, Subject: "new Stack"})
		}
	}
	return p, err
}

// readRoots leaves unreadable roots out. The table of environments reports them.
func (c *comparison) readRoots(ctx context.Context) {
	c.sourceRoots, _ = c.source.State.Roots.All()
	c.targetRoots, _ = c.target.State.Roots.All()
	c.promoted, c.promotedRoots = c.reader.commit(ctx, c.promotedRevision), map[string]map[string]*observed.Root{}
}

// rootsAt returns the roots of a desired commit of the source, or nil if it cannot be read.
func (c *comparison) rootsAt(ctx context.Context, revision string) map[string]*observed.Root {
	roots, known := c.promotedRoots[revision]
	if known {
		return roots
	}
	if commit := c.reader.commit(ctx, revision); commit != nil {
		if state, err := c.reader.Environments.LoadDesired(c.source.Scope, commit); err == nil {
			roots, _ = state.Roots.All()
		}
	}
	c.promotedRoots[revision] = roots
	return roots
}

// isNew reports whether a Unit without a desired document needs a promotion, and does not just wait for a promoted producer.
func (c *comparison) isNew(name string) bool {
	theirs := c.source.State.Unit(name)
	_, waits := c.target.State.Blocks[name]
	return theirs != nil && (!waits || c.promoted == nil || c.promoted.BlobID(theirs.Path) == "")
}

// values compares the values that a Unit took with fromPromotion.
func (c *comparison) values(u *observed.Unit) (changes []report.PromotedChange) {
	for _, input := range u.ResolvedInputs().Get("promotions").Fields() {
		name, pointer, _ := strings.Cut(input.Key, "#")
		var before, now *document.Node // nil for a value that is gone or not available
		if artifact, within, _ := strings.Cut(pointer, "/"); artifact != "" {
			artifacts, _ := observed.ArtifactsOf(c.source.State).Last(name) // unreadable ones count as missing
			now, _ = artifacts[artifact].At("/" + within)
		} else if theirs := c.source.State.Unit(name); theirs != nil {
			now, _ = theirs.Spec.At(pointer)
			if old := unitOfBlob(c.source.Desired, theirs.Path, input.Value.Str()); old != nil {
				before, _ = old.Spec.At(pointer)
			}
		}
		if now != nil && (document.Equal(before, now) || before == nil && occursIn(specification(u.Unit), now)) {
			continue
		}
		if name != u.Name {
			pointer = input.Key
		}
		if now == nil {
			pointer += " (missing in " + c.source.Environment + ")"
		}
		changes = append(changes, c.change(u, pointer, before, now))
	}
	return changes
}

func occursIn(spec, value *document.Node) bool {
	return spec.Contains(func(n *document.Node) bool { return document.Equal(n, value) })
}

func (c *comparison) change(u *observed.Unit, subject string, before, now *document.Node) report.PromotedChange {
	change := report.PromotedChange{Unit: u.Name, Subject: subject}
	if from, to := c.reader.versionLabel(before), c.reader.versionLabel(now); from != to {
		change.From, change.To = from, to
	}
	return change
}

// imports compares the Artifacts that a Unit's Stack imported for it.
func (c *comparison) imports(u *observed.Unit) (changes []report.PromotedChange) {
	for _, entry := range specOf(c.targetRoots, "Stack", resource.StackOf(u.Name)).Get("artifactImports").Items() {
		stack, unit, name := entry.Path("fromPromotion", "stack").Str(), entry.Get("unit").Str(), entry.Get("name").Str()
		ours := importOf(u.ResolvedInputs().Get("importedArtifactEvidence"), unit, name)
		if ours == nil {
			continue
		}
		if digest, now := c.artifact(stack, unit, name); digest != "" && digest != ours.Get("artifactDigest").Str() {
			changes = append(changes, c.change(u, "artifact "+unit+"/"+name, ours.Get("artifactDocument"), now))
		}
	}
	return changes
}

// artifact returns an Artifact that a Stack of the source built or imported. The digest is "" if there is none.
func (c *comparison) artifact(stack, unit, name string) (digest string, content *document.Node) {
	if receipt, err := c.source.State.Receipt(stack + "/" + unit); err == nil && receipt != nil {
		descriptor, _ := receipt.Artifact(name)
		payloads, _ := observed.ArtifactsOf(c.source.State).Last(stack + "/" + unit) // only for the label
		return descriptor.Digest, payloads[name]
	}
	evidence := importOf(specOf(c.sourceRoots, "Stack", stack).Get("resolvedArtifactImports"), unit, name)
	return evidence.Get("artifactDigest").Str(), evidence.Get("artifactDocument")
}

func importOf(evidence *document.Node, unit, name string) *document.Node {
	for _, f := range evidence.Fields() {
		if f.Value.Get("sourceUnit").Str() == unit && f.Value.Get("artifactName").Str() == name {
			return f.Value
		}
	}
	return nil
}

// template compares a Unit's StackTemplate, if it is promoted or both environments had the same one at its last promotion.
func (c *comparison) template(ctx context.Context, u *observed.Unit) []report.PromotedChange {
	owner := specOf(c.targetRoots, "Stack", resource.StackOf(u.Name))
	name := owner.Path("templateRef", "name").Str()
	digest := func(roots map[string]*observed.Root) string {
		return specOf(roots, "StackTemplate", name).Get("contentDigest").Str()
	}
	ours, theirs := digest(c.targetRoots), digest(c.sourceRoots)
	if owner != nil && !stack.IsBound(owner, path.Base(u.Name)) { // the stored text may have come with another Stack
		ours = cmp.Or(digest(c.rootsAt(ctx, c.promotedAt(u.Name))), ours)
	}
	acquired := !specOf(c.targetRoots, "StackTemplate", name).Path("acquisition", "requestedSource", "fromPromotion").IsNull()
	if theirs == "" || ours == theirs || !acquired && ours != digest(c.rootsAt(ctx, c.promotedAt(u.Name))) {
		return nil
	}
	return []report.PromotedChange{{Unit: u.Name, Subject: "template " + name}}
}

func specOf(roots map[string]*observed.Root, kind, name string) *document.Node {
	if root := roots[kind+" "+name]; root != nil {
		return root.Spec
	}
	return nil
}

// revisions returns the source commits of a Unit and of the source's Unit with its name.
func (c *comparison) revisions(u *observed.Unit) (from, to string, differ bool) {
	theirs := c.source.State.Unit(u.Name)
	if theirs == nil || c.source.State.Roots.SourceRepository(theirs) != c.target.State.Roots.SourceRepository(u) {
		return "", "", false
	}
	from, to = pinnedRevision(u.Unit), pinnedRevision(theirs.Unit)
	return from, to, from != "" && to != "" && from != to
}

// sourceFiles reports whether the source environment is at a later commit, in which the Unit's files or shared modules differ.
func (c *comparison) sourceFiles(ctx context.Context, u *observed.Unit) []report.PromotedChange {
	from, to, differ := c.revisions(u)
	if !differ {
		return nil
	}
	change := report.PromotedChange{Unit: u.Name, Subject: "source", From: report.Abbreviate(from), To: report.Abbreviate(to)}
	later := *u.Unit
	later.Spec = u.Spec.With("source", u.Spec.Get("source").With("revision", document.NewString(to)))
	switch before, now := c.reader.commit(ctx, from), c.reader.commit(ctx, to); {
	case before == nil || now == nil:
		change.Subject = "source (not compared)"
	case now.Time().Before(before.Time()): // ancestry would need the history between them
		return nil
	case len(c.files.changedFiles(ctx, from, to, u.Unit)) == 0 &&
		len(c.files.analyzer.ExternalInputCauses(ctx, c.target.Environment, u.Unit, &later)) == 0:
		return nil
	}
	return []report.PromotedChange{change}
}
