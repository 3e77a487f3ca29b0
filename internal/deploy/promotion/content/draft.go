package content

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// A draft is a Release in the making. It has the choices made so far, and the steps that all kinds of promotion share.
type draft struct {
	*comparer
	units map[string]*unit
	graph *selection.Graph // of units
	// theirGraph caches sourceGraph.
	theirGraph *selection.Graph
	// members are the Units of each Stack among the documents, sorted.
	members map[string][]string
	// skippedStacks maps each Stack that cannot be released to the reason.
	skippedStacks map[string]string
	// unfit are the Stacks that are not released, and cannot keep their Units with the new text of their template.
	unfit []string
	// shared has the source's copies of the templates that both environments take from the same file.
	shared map[string]*observed.Root
	// adopted has, for each direct Unit or Stack that keeps its document, the version that the document is taken from.
	adopted map[root]*builder.Version
	// dropped are the documents that a hotfix has removed from the request.
	dropped []root
	// ownArtifacts are the producers that a hotfix adds to the named Units.
	ownArtifacts []selection.Addition

	// changing are the released Units of the target that get new content and have consumers.
	changing []string

	result Release
}

func newDraft(compare *comparer) *draft {
	return &draft{comparer: compare, units: map[string]*unit{}, members: map[string][]string{}, skippedStacks: map[string]string{},
		shared: map[string]*observed.Root{}, adopted: map[root]*builder.Version{},
		result: Release{PickedOnto: map[string]string{}, otherTexts: map[string]string{}}}
}

// A unit is a declared Unit of the target, with the choices made for it.
type unit struct {
	*desired.Declaration
	// current is its desired document in the target, or nil. Before a rename it has another name.
	current *observed.Unit
	// counterpart is the corresponding Unit of the source, or nil.
	counterpart *observed.Unit
	// skipped is the reason why it cannot be released, or "".
	skipped string
	// omitted is set if a patch has nothing for it, and leaves it out.
	omitted bool
	// choice is its entry in Release.Units.
	choice promotionrecord.Unit
	// newFiles is set if a patch changes its files.
	newFiles bool
	// needsProof is set if it gets content because its counterpart runs it. The counterpart must then be clean.
	needsProof bool
	// keepsValues is set if a patch leaves it the promoted values of its last promotion.
	keepsValues bool
}

// formerName returns the name that the Unit has in the target, which differs before a rename.
func (u *unit) formerName() string {
	if u.current != nil {
		return u.current.Name
	}
	return u.Name()
}

// isPatch reports whether the promotion is a hotfix or a setting.
func (d *draft) isPatch() bool { return d.Selection.Hotfix || d.Selection.Setting }

// readUnits expands the documents of the target.
func (d *draft) readUnits(ctx context.Context) error {
	documents, err := d.Trial.With(d.documents).Project(ctx, d.Target)
	if err != nil {
		return err
	}
	d.documents = documents // they have the external templates
	declarations := documents.Authored()
	nodes := selection.Map{}
	for _, name := range slices.Sorted(maps.Keys(declarations)) {
		node := selection.Authored(declarations[name].Unit)
		node.Missing = d.Target.State.Unit(name) == nil
		nodes[name] = node
		d.units[name] = &unit{Declaration: declarations[name], current: d.currentOf(declarations[name])}
		if stack := resource.StackOf(name); stack != "" {
			d.members[stack] = append(d.members[stack], name)
		}
	}
	d.graph = selection.New(nodes, d.Target.State.ServiceUnits)
	return nil
}

// collect puts the selected Units into the Release, except those that are skipped. Skipping a Unit that the user named is an error.
func (d *draft) collect(selected []string) error {
	d.skipDependents(selected)
	d.result.Units = map[string]promotionrecord.Unit{}
	for _, name := range selected {
		switch u := d.units[name]; {
		case u.omitted:
		case u.skipped == "":
			d.result.Units[name] = u.choice
		case d.isNamed(name):
			return fmt.Errorf("%s cannot be promoted: %s", name, u.skipped)
		default:
			d.result.Warnings = append(d.result.Warnings, notPromoted(name, u.skipped))
		}
	}
	d.result.Complete = len(d.result.Units) == len(d.units) && len(d.skippedStacks) == 0 && len(d.dropped) == 0
	return nil
}
