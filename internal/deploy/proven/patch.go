package proven

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A hotfix is a promotion for which the user names the specification revision. A setting is a promotion with
// --source-desired-revision last, which releases the target's own changes and keeps the source state that was promoted last.
//
// A hotfix and a setting are patches: they change the Units that the target runs, instead of replacing them with the source's. A Unit
// has three parts, each of which comes from one commit: its documents, its template text and its files. It keeps every part that
// the patch has not changed. For example, a hotfix of a chart gives a Unit new files, and leaves it the documents that it runs, even if
// the hotfix's branch has older ones.
//
// This file puts the documents and texts together before they are expanded. patch_documents.go decides on them for each Unit, and
// patch_files.go chooses the files.

// A patch holds the state of a chooser that only hotfixes and settings need.
type patch struct {
	// requested are the documents of the request, as they were read.
	requested *builder.Version
	// fork is the fork point of a hotfix, or "" if its Units get all of its content.
	fork string
	// decisions has the decision for each patched Unit.
	decisions map[string]*decision
	// adopted has, for each direct Unit or Stack that keeps its document, the version that the document is taken from.
	adopted map[root]*builder.Version
	// keptTexts has, by template, the stored text that it keeps.
	keptTexts map[string]*observed.Root
	// partial is set if documents were dropped.
	partial bool
	// versions and bases cache version and mergeBase.
	versions map[string]*builder.Version
	bases    map[string]string
}

func newPatch() patch {
	return patch{decisions: map[string]*decision{}, adopted: map[root]*builder.Version{}, keptTexts: map[string]*observed.Root{},
		versions: map[string]*builder.Version{}, bases: map[string]string{}}
}

// A decision records which documents and which template text a patch must give to a Unit of the target.
type decision struct {
	// kept is the version that the Unit keeps, or nil if it gets the documents of the request.
	kept *builder.Version
	// template names the template of the Unit's Stack.
	template string
	// text is the template text that the Unit keeps, or nil if it gets that of the request.
	text *observed.Root
	// edited is set if the patch changes the Unit's documents or its template text.
	edited bool
	// fixed is set if a hotfix changes the Unit's files.
	fixed bool
	// conflict names another Unit that needs a different version of the same Stack or template, and whose version was chosen.
	conflict string
}

// changes reports whether the patch changes any part of the Unit.
func (d *decision) changes() bool { return d.edited || d.fixed }

// isPatch reports whether the promotion is a hotfix or a setting.
func (c *chooser) isPatch() bool { return c.Selection.Hotfix || c.Selection.Setting }

// compose prepares c.documents for a patch. They start as those of the request. Each document that the patch has not changed is replaced
// with the version that the target runs. compose also chooses the template texts that are kept.
func (c *chooser) compose(ctx context.Context) (err error) {
	if c.requested, err = c.reader.ReadVersion(ctx, c.Target.Scope, c.Trial.Request); err != nil {
		return err
	}
	names := c.patchedUnits()
	if c.Selection.Hotfix {
		if err := c.findFork(ctx, names); err != nil {
			return err
		}
		if err := c.checkFormerNames(ctx); err != nil {
			return err
		}
		if c.fork == "" {
			return nil
		}
		if err := c.dropUnaffected(ctx); err != nil {
			return err
		}
	}
	byRoot := map[root][]string{}
	for _, name := range names {
		if c.decisions[name], err = c.decide(ctx, name); err != nil {
			return fmt.Errorf("%s cannot be promoted: %w", name, err)
		}
		byRoot[rootOf(name)] = append(byRoot[rootOf(name)], name)
	}
	for _, name := range names {
		if members := byRoot[rootOf(name)]; members[0] == name { // once per root
			if err := c.chooseDocument(members); err != nil {
				return err
			}
		}
	}
	c.chooseTexts(names)
	return nil
}

// patchedUnits returns the selected Units of the target, including those that wait for their first document, sorted.
func (c *chooser) patchedUnits() []string {
	state := c.Target.State
	names := slices.Compact(slices.Sorted(slices.Values(slices.Concat(state.Names(), state.Blocks.Units()))))
	onlyGivenFiles := !c.Selection.Authored && c.Selection.Partition == ""
	return slices.DeleteFunc(names, func(name string) bool {
		if u := state.Unit(name); u != nil && u.Metadata.Deletion != nil {
			return true
		}
		selected := !c.Selection.Limited() || c.isNamed(name)
		return !selected || (onlyGivenFiles && rootOf(name).settings(c.requested) == nil)
	})
}

// selects reports whether the selection includes a Unit of a root.
func (c *chooser) selects(r root) bool {
	switch {
	case !c.Selection.Limited():
		return true
	case r.stack:
		return c.selectsIn(r.name)
	}
	return c.isNamed(r.name)
}

// dropUnaffected removes the documents that a hotfix does not need. With a selection, these are the Stacks outside it. Without one,
// they are the documents that the target lacks and the hotfix has not changed. The hotfix's commit may be old, so these documents may
// no longer be valid for the target.
func (c *chooser) dropUnaffected(ctx context.Context) error {
	fork, err := c.version(ctx, c.fork)
	if err != nil {
		return err
	}
	roots := rootsOf(c.requested)
	// A rename also releases the consumers of the renamed Unit. They may be in any Stack, so no Stack can be dropped then.
	renames := slices.ContainsFunc(roots, func(r root) bool {
		return c.selects(r) && r.former(c.requested).name != "" && !c.inTarget(r)
	})
	for _, r := range roots {
		switch {
		case c.Selection.Limited():
			if !r.stack || c.selects(r) || renames {
				continue
			}
		case c.inTarget(r) || !sameSettings(r.settings(fork), r.settings(c.requested)):
			continue // the target has it, or the hotfix has changed it
		default:
			c.release.Keeps = true
		}
		c.partial = true
		if r.stack {
			c.documents.DropStack(r.name)
		} else {
			c.documents.DropUnit(r.name)
		}
	}
	return nil
}

// checkFormerNames refuses a hotfix that selects a service by a name which it no longer has. That would deploy it a second time.
func (c *chooser) checkFormerNames(ctx context.Context) error {
	for _, r := range rootsOf(c.requested) {
		if !c.Selection.Limited() || !c.selects(r) || c.inTarget(r) {
			continue
		}
		last, err := c.version(ctx, c.lastSpecification())
		if err != nil {
			return err
		}
		for _, other := range rootsOf(last) {
			if other.former(last) == r && c.inTarget(other) {
				return fmt.Errorf("%s has renamed %s to %s; select that name", c.Target.Environment, r.name, other.name)
			}
		}
	}
	return nil
}

// inTarget reports whether the target has a Unit of a root, or waits to create one.
func (c *chooser) inTarget(r root) bool {
	belongs := func(name string) bool { return rootOf(name) == r }
	return slices.ContainsFunc(c.Target.State.Names(), belongs) || slices.ContainsFunc(c.Target.State.Blocks.Units(), belongs)
}

// chooseDocument chooses one version of a root's document for all of its Units, the members. A member that needs another version gets
// a conflict.
func (c *chooser) chooseDocument(members []string) error {
	r := rootOf(members[0])
	leader := c.leaderOf(members)
	version := func(name string) *builder.Version {
		if kept := c.decisions[name].kept; kept != nil {
			return kept
		}
		return c.requested
	}
	kept := c.decisions[leader].kept
	for _, name := range members {
		if !sameSettings(r.settings(version(name)), r.settings(version(leader))) {
			c.decisions[name].conflict = leader
		}
	}
	if kept == nil {
		return nil
	}
	c.release.Keeps = true
	c.adopted[r] = kept
	if r.stack {
		return c.documents.AdoptStack(kept, r.name, c.origin(leader).Promotion)
	}
	c.documents.AdoptUnit(kept, r.name)
	return nil
}

// chooseTexts chooses one text of each template for all of its Units. A Unit that needs another text gets a conflict.
func (c *chooser) chooseTexts(names []string) {
	users := map[string][]string{}
	for _, name := range names {
		if d := c.decisions[name]; d.template != "" && d.conflict == "" {
			users[d.template] = append(users[d.template], name)
		}
	}
	for _, template := range slices.Sorted(maps.Keys(users)) {
		leader := c.leaderOf(users[template])
		// Switch to the text of a Unit that would have a conflict, if that text also suits the leader and all Units that change.
		for _, name := range users[template] {
			if !c.acceptsText(name, leader) && c.acceptsText(leader, name) && c.allAccept(users[template], name) {
				leader = name
			}
		}
		c.keptTexts[template] = c.decisions[leader].text
		for _, name := range users[template] {
			if !c.acceptsText(name, leader) {
				c.decisions[name].conflict = leader
			}
		}
	}
}

// allAccept reports whether each of the named Units that the patch changes accepts the template text of the Unit other.
func (c *chooser) allAccept(names []string, other string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return c.decisions[name].changes() && !c.acceptsText(name, other) })
}

// acceptsText reports whether the Unit name can use the template text that was decided for the Unit other. It can if that is the text
// decided for itself, or if both are stored texts that expand to the same Unit.
func (c *chooser) acceptsText(name, other string) bool {
	ours := c.decisions[name].text
	theirs := c.decisions[other].text
	if ours != nil && theirs != nil {
		return sameWith(c.Target.State, c.Target.Configuration, name, ours, theirs)
	}
	requested := digestOf(c.requested.Template(c.decisions[name].template), cmp.Or(ours, theirs))
	return cmp.Or(textDigest(ours), requested) == cmp.Or(textDigest(theirs), requested)
}

// leaderOf returns the Unit whose version of a document or template is used for a group of Units that share it. That is the first Unit
// that the patch changes, or else the first that is up to date with its Stack (see followsStack), or else the first of all.
func (c *chooser) leaderOf(names []string) string {
	if i := slices.IndexFunc(names, func(name string) bool { return c.decisions[name].changes() }); i >= 0 {
		return names[i]
	}
	return names[max(0, slices.IndexFunc(names, func(name string) bool { return followsStack(c.Target.State, name) }))]
}

// completePatch records the commits that a Unit keeps, once its files are chosen. A Unit with a conflict is left out if the patch does
// not change it, and is an error otherwise.
func (c *chooser) completePatch(u *unit) error {
	previous := c.origin(u.formerName())
	d := c.decisions[u.Name()]
	if d != nil && d.conflict != "" {
		if d.edited || u.newFiles {
			return fmt.Errorf("it runs another version of its Stack or template than %s, and one promotion brings one version; "+
				"promote them one after the other, with --stack or --unit", d.conflict)
		}
		u.omitted = true
		c.release.Keeps = true
		return nil
	}
	kept := c.adopted[rootOf(u.Name())]
	if c.keepsValues(u) {
		otherState := previous.Promotion.DesiredRevision != c.Source.Desired.Revision()
		if kept != nil || (otherState && readsPromotion(u)) {
			u.choice.Promotion = previous.Promotion
			c.release.Keeps = true
		}
	}
	// Record the commit of the documents that the Unit keeps. For "", Release.Promoted fills in the commit of this promotion.
	u.choice.Promotion.SpecificationRevision = ""
	if kept != nil {
		u.choice.Promotion.SpecificationRevision = kept.Documents.Revision
	}
	return nil
}

// keepsValues reports whether a Unit keeps taking its promoted values from the source state of its last promotion. It does not if it
// now reads a source Unit that it did not read before, because that state may not prove the Unit.
func (c *chooser) keepsValues(u *unit) bool {
	if !c.KeepValues || c.origin(u.formerName()).Promotion.Environment != c.From.Environment {
		return false
	}
	if d := c.decisions[u.Name()]; d != nil && !d.edited {
		return true
	}
	if u.current == nil {
		return !readsPromotion(u)
	}
	read := promotedInputs(u.current.Unit)
	return !slices.ContainsFunc(desired.PromotedUnits(u.Declaration), func(name string) bool { return !slices.Contains(read, name) })
}

func readsPromotion(u *unit) bool { return u.Imports != nil || desired.ReadsPromotion(*u.Declaration) }

// A MergeError refuses a patch that changes a part of a Unit, but did not start from the version that the target runs. The patch would
// undo that version.
type MergeError struct {
	Environment string
	// Part is the content that both have changed.
	Part string
	// Ours is the commit of the patch. Theirs is the commit that the Unit's current part comes from.
	Ours, Theirs string
}

func (e *MergeError) Error() string {
	return fmt.Sprintf("commit %.12s changes its %s, but did not start from the version that %s runs; "+
		"merge commit %.12s into its branch, and promote again", e.Ours, e.Part, e.Environment, e.Theirs)
}

func (c *chooser) mergeError(part, theirs string) error {
	return &MergeError{Environment: c.Target.Environment, Part: part, Ours: c.documents.Revision, Theirs: theirs}
}
