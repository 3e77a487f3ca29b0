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

// A hotfix and a setting are patches: they change the Units that the target runs, instead of replacing them with the source's. A Unit
// has three parts, each of which comes from one commit: its documents, its template text and its files. It keeps every part that
// the patch has not changed. This file puts the documents and texts together before they are expanded; patch_files.go has the files.

// A patch holds the state of a chooser that only hotfixes and settings need.
type patch struct {
	// requested are the documents of the request, as they were read.
	requested *builder.Version
	// fork is the fork point of a hotfix, or "" if its Units get all of its content.
	fork string
	dues map[string]*due
	// adopted has the roots that keep their documents, and keptTexts the templates that keep a text.
	adopted   map[root]*builder.Version
	keptTexts map[string]*observed.Root
	// partial is set if documents were dropped.
	partial bool
	// versions and bases cache version and mergeBase.
	versions map[string]*builder.Version
	bases    map[string]string
}

func newPatch() patch {
	return patch{dues: map[string]*due{}, adopted: map[root]*builder.Version{}, keptTexts: map[string]*observed.Root{},
		versions: map[string]*builder.Version{}, bases: map[string]string{}}
}

// A due holds the documents and the template text that a patch owes to a Unit of the target.
type due struct {
	// kept is the version that the Unit keeps, or nil if it gets the documents of the request.
	kept *builder.Version
	// template names the template of its Stack. text is the text that it keeps, or nil if it gets the request's.
	template string
	text     *observed.Root
	// edited is set if the patch changes its documents or its text, and fixed if a hotfix changes its files.
	edited, fixed bool
	// conflict names a Unit that needs another version of the same Stack or template, and has got it.
	conflict string
}

func (d *due) changes() bool { return d.edited || d.fixed }

func (c *chooser) patches() bool { return c.Selection.Hotfix || c.Selection.Setting }

// compose replaces the documents that a patch has not changed with those that the target has.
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
		if c.dues[name], err = c.judge(ctx, name); err != nil {
			return fmt.Errorf("%s cannot be promoted: %w", name, err)
		}
		byRoot[rootOf(name)] = append(byRoot[rootOf(name)], name)
	}
	for _, name := range names {
		if members := byRoot[rootOf(name)]; members[0] == name {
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
		selected := !c.Selection.Limited() || c.named(name)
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
	return c.named(r.name)
}

// dropUnaffected removes the documents of other Stacks, and those that the target lacks and the hotfix has not changed.
// Its commit may be old, so they need not be valid for the
// target any more.
func (c *chooser) dropUnaffected(ctx context.Context) error {
	fork, err := c.version(ctx, c.fork)
	if err != nil {
		return err
	}
	roots := rootsOf(c.requested)
	renames := slices.ContainsFunc(roots, func(r root) bool {
		return c.selects(r) && r.former(c.requested).name != "" && !c.inTarget(r) // its consumers are released too
	})
	for _, r := range roots {
		switch {
		case c.Selection.Limited():
			if !r.stack || c.selects(r) || renames {
				continue
			}
		case c.inTarget(r) || !sameSettings(r.settings(fork), r.settings(c.requested)):
			continue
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

// chooseDocument chooses the one document of the Units of a root.
func (c *chooser) chooseDocument(members []string) error {
	r, leader := rootOf(members[0]), c.leaderOf(members)
	version := func(name string) *builder.Version {
		if kept := c.dues[name].kept; kept != nil {
			return kept
		}
		return c.requested
	}
	kept := c.dues[leader].kept
	for _, name := range members {
		if !sameSettings(r.settings(version(name)), r.settings(version(leader))) {
			c.dues[name].conflict = leader
		}
	}
	if kept == nil {
		return nil
	}
	c.release.Keeps, c.adopted[r] = true, kept
	if r.stack {
		return c.documents.AdoptStack(kept, r.name, c.origin(leader).Promotion)
	}
	c.documents.AdoptUnit(kept, r.name)
	return nil
}

// chooseTexts chooses the one text of each template.
func (c *chooser) chooseTexts(names []string) {
	users := map[string][]string{}
	for _, name := range names {
		if d := c.dues[name]; d.template != "" && d.conflict == "" {
			users[d.template] = append(users[d.template], name)
		}
	}
	for _, template := range slices.Sorted(maps.Keys(users)) {
		leader := c.leaderOf(users[template])
		for _, name := range users[template] {
			if !c.acceptsText(name, leader) && c.acceptsText(leader, name) && c.allAccept(users[template], name) {
				leader = name
			}
		}
		c.keptTexts[template] = c.dues[leader].text
		for _, name := range users[template] {
			if !c.acceptsText(name, leader) {
				c.dues[name].conflict = leader
			}
		}
	}
}

// allAccept reports whether the text of a Unit serves all of some Units that the patch changes.
func (c *chooser) allAccept(names []string, other string) bool {
	return !slices.ContainsFunc(names, func(name string) bool { return c.dues[name].changes() && !c.acceptsText(name, other) })
}

// acceptsText reports whether a Unit gets what it is due from the text of another.
func (c *chooser) acceptsText(name, other string) bool {
	ours, theirs := c.dues[name].text, c.dues[other].text
	if ours != nil && theirs != nil {
		return sameWith(c.Target.State, c.Target.Configuration, name, ours, theirs)
	}
	requested := digestOf(c.requested.Template(c.dues[name].template))
	return cmp.Or(textDigest(ours), requested) == cmp.Or(textDigest(theirs), requested)
}

// leaderOf returns the Unit that decides for several: the first that the patch changes, or else the first that has the present
// projection of its Stack.
func (c *chooser) leaderOf(names []string) string {
	if i := slices.IndexFunc(names, func(name string) bool { return c.dues[name].changes() }); i >= 0 {
		return names[i]
	}
	return names[max(0, slices.IndexFunc(names, func(name string) bool { return followsStack(c.Target.State, name) }))]
}

// completePatch records the commits that a Unit keeps, once its files are chosen. It leaves out a Unit that the patch cannot build
// and does not change.
func (c *chooser) completePatch(u *unit) error {
	previous, d := c.origin(u.formerName()), c.dues[u.Name()]
	if d != nil && d.conflict != "" {
		if d.edited || u.newFiles {
			return fmt.Errorf("it runs another version of its Stack or template than %s, and one promotion brings one version; "+
				"promote them one after the other, with --stack or --unit", d.conflict)
		}
		u.omitted, c.release.Keeps = true, true
		return nil
	}
	kept := c.adopted[rootOf(u.Name())]
	if c.keepsValues(u) {
		otherState := previous.Promotion.DesiredRevision != c.Source.Desired.Revision()
		if kept != nil || (otherState && readsPromotion(u)) {
			u.choice.Promotion, c.release.Keeps = previous.Promotion, true
		}
	}
	u.choice.Promotion.SpecificationRevision = ""
	if kept != nil {
		u.choice.Promotion.SpecificationRevision = kept.Documents.Revision
	}
	return nil
}

// keepsValues reports whether a Unit keeps the source state that its promoted values come from. That state may not prove a Unit
// that it did not read before.
func (c *chooser) keepsValues(u *unit) bool {
	if !c.KeepValues || c.origin(u.formerName()).Promotion.Environment != c.From.Environment {
		return false
	}
	if d := c.dues[u.Name()]; d != nil && !d.edited {
		return true
	}
	if u.current == nil {
		return !readsPromotion(u)
	}
	read := promotedInputs(u.current.Unit)
	return !slices.ContainsFunc(desired.PromotedUnits(u.Declaration), func(name string) bool { return !slices.Contains(read, name) })
}

func readsPromotion(u *unit) bool { return u.Imports != nil || desired.ReadsPromotion(*u.Declaration) }

// A MergeError refuses a patch that would undo a part of a Unit, because its commit started from other content.
type MergeError struct {
	Environment string
	// Part is the content that both have changed.
	Part string
	// Ours is the commit of the patch, and Theirs the one that the Unit has the part from.
	Ours, Theirs string
}

func (e *MergeError) Error() string {
	return fmt.Sprintf("commit %.12s changes its %s, but did not start from the version that %s runs; "+
		"merge commit %.12s into its branch, and promote again", e.Ours, e.Part, e.Environment, e.Theirs)
}

func (c *chooser) mergeError(part, theirs string) error {
	return &MergeError{Environment: c.Target.Environment, Part: part, Ours: c.documents.Revision, Theirs: theirs}
}
