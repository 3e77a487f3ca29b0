package neighbors

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// UnpublishedDocuments has the documents of a source commit that the desired branch lacks. Their Units are on hold, were not selected or
// promoted, or wait for the teardown of a Unit with the same name. An object may have moved to one of them.
type UnpublishedDocuments struct {
	Commit string
	// Units are sorted by name, and have only the kinds whose driver is an Adopter.
	Units []*desired.Declaration
	// Values serves their fromEnvironment references.
	Values *document.Node
	// Unreadable has the errors of the documents that could not be read, by Stack. The key "" stands for all other documents.
	Unreadable map[string]error
	// Defines reports whether the commit has a document for a Unit, published or not.
	Defines func(unit string) bool
}

// Draft approximates the desired Unit of one of the documents, and returns the JSON Pointers of its guessed values. current may be nil.
func (u UnpublishedDocuments) Draft(d *desired.Declaration, current *observed.Unit) (_ *observed.Unit, guessed []string) {
	spec := d.Unit.Spec
	_ = expression.Walk("", d.Unit.Spec, func(ref *expression.Reference) error { // validation reports invalid references
		if value, err := u.Values.At(ref.Pointer); ref.Kind == expression.FromEnvironment && err == nil {
			spec = spec.WithAt(ref.At, value)
		}
		return nil
	})
	return draft(d.Name(), d.Kind(), spec, current, cmp.Or(d.SourceRevision(), u.Commit))
}

// findInGit implements driver.Neighborhood.Unpublished.
func (f finder) findInGit(ctx context.Context) (all []driver.Neighbor) {
	commit := f.documentsCommit(ctx)
	if f.findUnpublished == nil || commit == "" {
		return nil
	}
	found := f.findUnpublished(ctx, f.View, commit)
	for _, d := range found.Units {
		_, ok := f.drivers[d.Kind()].(driver.Adopter)
		if !ok || !f.counts(d, found) {
			continue
		}
		if n := f.fromDocument(d, found); !f.isListed(n) {
			all = append(all, n)
		}
	}
	for _, stack := range slices.Sorted(maps.Keys(found.Unreadable)) {
		all = append(all, driver.Neighbor{Name: path.Join(stack, driver.AnyUnit), State: driver.NeighborUnpublished,
			Declares: failing(found.Unreadable[stack])})
	}
	return all
}

// documentsCommit returns the source commit whose documents count, or "". That is the commit of the run's documents. A run without
// documents takes the head of the source branch, unless the Unit deploys files that this branch does not have yet.
func (f finder) documentsCommit(ctx context.Context) string {
	if f.DocumentsRevision != "" {
		return f.DocumentsRevision
	}
	policy, err := f.View.Rules.Policy()
	if err != nil { // no session is opened then
		return ""
	}
	u, head := f.Unit, policy.BranchHead
	hasOwnCommit := u.Source() != nil && u.Metadata.Deletion == nil && f.View.State.Roots.SourceRepository(u) == "."
	if !hasOwnCommit {
		return head
	}
	code, _ := f.Environments.Store.History.BeforePicks(ctx, u.SourceRevision()) // after an error, it is the commit that was reached
	if merged, err := f.Environments.Store.History.IsAncestor(ctx, code, head); err == nil && merged {
		return head
	}
	return u.SourceRevision()
}

// counts reports whether an unpublished document may take over objects of the run's Unit.
func (f finder) counts(d *desired.Declaration, found UnpublishedDocuments) bool {
	state, self, name := f.View.State, f.Unit, d.Name()
	current := state.Unit(name)
	switch {
	case current != nil && current.Metadata.Deletion != nil:
		return current.Kind != d.Kind() // the successor in a change of kind
	case name == self.Name:
		return false
	case current == nil && self.Metadata.Deletion != nil && found.Defines(self.Name):
		// An operator or a rollback deletes Units although they have documents. Those that went first need nothing any more.
		return !f.wasDeleted(d)
	}
	return true
}

// isListed reports whether list has the same document, as it usually has for a Unit that waits.
func (f finder) isListed(n driver.Neighbor) bool {
	return f.View.State.Blocks[n.Name] != "" && f.isNext(n.Name, n.Spec)
}

// wasDeleted reports whether a Unit that the view lacks has been deleted. In a plan, that includes the earlier steps of the plan.
func (f finder) wasDeleted(d *desired.Declaration) bool {
	if published := f.Published; published != nil && published.Unit(d.Name()) != nil {
		return true
	}
	return len(f.View.State.Desired.FinalizedUIDs(d.Kind(), d.Name())) > 0
}

// fromDocument returns the Neighbor for an unpublished document.
func (f finder) fromDocument(d *desired.Declaration, found UnpublishedDocuments) driver.Neighbor {
	current := f.View.State.Unit(d.Name())
	u, guessed := found.Draft(d, current)
	n := f.neighbor(Document{Unit: u, State: driver.NeighborUnpublished, Guessed: guessed})
	if err := f.checkTrusted(u, current); err != nil {
		n.Declares = failing(err)
	}
	return n
}

// checkTrusted refuses to ask for the objects of an unpublished document if that would start a program, or send credentials to a server,
// that only this document names. No gate, promotion or approver has admitted it yet. current is its desired Unit, or nil.
func (f finder) checkTrusted(u, current *observed.Unit) error {
	own, ofSelf, ofCurrent := f.login(u), f.login(f.Unit), f.login(current)
	for name, setting := range own {
		if !setting.IsNull() && !document.Equal(setting, ofSelf[name]) && !document.Equal(setting, ofCurrent[name]) {
			return errors.New("its new login is not used before its change is deployed")
		}
	}
	return nil
}

// login returns the settings that decide which programs a Unit starts, and where its credentials go. u may be nil.
func (f finder) login(u *observed.Unit) map[string]*document.Node {
	if u == nil {
		return nil
	}
	settings := map[string]*document.Node{"env": u.Spec.Get("env"), "secretEnv": u.Spec.Get("secretEnv")}
	if adopter, ok := f.drivers[u.Kind].(driver.Adopter); ok {
		settings["driver"] = adopter.Login(u.Spec)
	}
	return settings
}

// failing returns the driver.Neighbor.Declares of a Unit whose objects are unknown.
func failing(err error) func(context.Context, string) (driver.Inventory, error) {
	return func(context.Context, string) (driver.Inventory, error) { return driver.Inventory{}, err }
}
