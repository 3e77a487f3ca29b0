package driver

import (
	"context"
	"io"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A Reviewer receives a driver's plan. It records the plan of a preview, and decides whether any other plan may be applied.
// After an error the driver must change nothing and return an error that wraps it.
type Reviewer interface {
	// Review is for a driver with Capabilities.ProposesChanges.
	Review(ctx context.Context, p Proposal) error
	// ReviewLosses is for one with Capabilities.ListsLosses. It submits the whole Unit, with the resources that the plan destroys.
	ReviewLosses(ctx context.Context, losses Losses, plan Plan) error
}

// IsReviewed reports whether anything records or checks the Unit's plan. Otherwise a driver need not work out a Proposal.
func (u Unit) IsReviewed() bool { return u.Reviewer != NoReviewer }

// Guards are the controller's checks that precede a change.
type Guards interface {
	// Claim must be called before any change. It fails if another Unit has the same claim.
	Claim(c Claim) error
	// CheckOutputs refuses outputs that would commit a secret. The controller checks them after the call, so a driver needs it only to
	// refuse its planned outputs before it changes anything.
	CheckOutputs(outputs *document.Node) error
}

// A Proposal is a complete plan. Resources and JSON contain sensitive values.
type Proposal struct {
	Resources []changeset.Resource
	// Incomparable says why the apply might do more than Resources lists, or is "".
	Incomparable string
	// EmptyState reports that the plan creates resources, and neither finds nor imports any.
	EmptyState bool
	// Adoption is set for a deployment that is compared with the running application, see Existing. Only drivers set it whose
	// adoptions have changes even if the Unit matches what runs.
	Adoption *Adoption
	// Takeovers are set only if Unit.ReviewsAdoption is.
	Takeovers []Takeover
	// CallerValues may explain why the plan differs from the reviewed one.
	CallerValues []CallerValue
	// Keeping completes the sentence "To keep the data, …" for a plan that deletes some. It may be "".
	Keeping string
	// PruneMarker names the annotation with which another controller keeps an object that leaves the manifests, or is "".
	PruneMarker string
	// Changes and Text are reported if the plan is blocked.
	Changes Changes
	Text    string
	// JSON writes the plan for a plan check.
	JSON func(ctx context.Context, w io.Writer) error
}

// A CallerValue is a changed attribute whose new value names the identity that runs the tool, so another identity plans another value.
// Both fields are redacted, as in a changeset.Difference.
type CallerValue struct{ Address, Attribute string }

// WithData returns a copy of the changes of the same plan, in which each loss of data is marked and has its contents. It adds such a loss
// if the list of a very large plan has left it out.
func (p Proposal) WithData(changes Changes) Changes {
	changes.Resources = slices.Clone(changes.Resources)
	for _, r := range p.Resources {
		if losesData := r.HoldsData && r.Action.Destructive(); !losesData && len(r.Contents) == 0 {
			continue
		}
		i := slices.IndexFunc(changes.Resources, func(c ResourceChange) bool { return c.Address == r.Address && c.Action == string(r.Action) })
		if i < 0 && changes.omits(r.Action) {
			i = len(changes.Resources)
			changes.Resources = append(changes.Resources, ResourceChange{Address: r.Address, Action: string(r.Action)})
		}
		if i >= 0 {
			changes.Resources[i].Contents, changes.Resources[i].HoldsData = r.Contents, r.HoldsData
		}
	}
	return changes
}

// omits reports whether Resources lacks some of the counted losses with an action.
func (c Changes) omits(action changeset.Action) bool {
	unlisted := map[changeset.Action]int{changeset.Destroy: c.Destroy, changeset.Replace: c.Replace}[action]
	for _, r := range c.Resources {
		if r.Action == string(action) {
			unlisted--
		}
	}
	return unlisted > 0
}

// Losses are the resources that the plan of a Unit destroys, although the Unit has not created them. They count as holding data.
type Losses struct {
	Addresses []string
	// Keeping is Proposal.Keeping.
	Keeping string
}

// Existing describes a deployment that is compared with the parts of a running application that it takes for the first time.
type Existing struct {
	// Marked is set for the first deployment of a Unit that is marked as existing. Any other deployment is compared only if it finds
	// something that another tool wrote.
	Marked bool
	// Images are the images of the Artifacts that the Unit reads. They are built anew, so they differ from the running ones.
	Images []string
}

// IsMarked reports whether e is set and Marked.
func (e *Existing) IsMarked() bool { return e != nil && e.Marked }

// An Adoption is the part of a deployment that shows a difference between the Unit and the running application.
type Adoption struct {
	// Differences are the plan's Resources without the changes that every adoption makes, such as those of tracking labels, and
	// without Images.
	Differences []changeset.Resource
	// Generated are the addresses of the Differences that the chart generates anew in each deployment, also with the values of Release.
	Generated []string
	// Images are set only if Unit.ReviewsAdoption is.
	Images []ImageUpdate
	// Settings names the fields of the Unit with which a user removes a difference.
	Settings string
	// Release names the Unit's release if another tool has installed it, or is "".
	Release string
	// Found are the addresses of the objects of another tool that have led to the comparison.
	Found []string
	// Lead is a sentence about a likely cause of an empty state, with its remedy, or "".
	Lead string
}

// An ImageUpdate replaces one running image with that of an Artifact.
type ImageUpdate struct {
	// Resource is the update of this field alone.
	changeset.Resource
	// Field is a JSON Pointer into the resource.
	Field string
	// Running is the present image, or "" if plans hide it.
	Running string
	// Unbuilt is set in a plan that does not know the new image yet.
	Unbuilt bool
}

// A Takeover lists the resources that a plan takes from another deployer, which still counts them as its own.
type Takeover struct {
	// From names that deployer.
	From      string
	Addresses []string
	// Remedy is a clause that says how to do without the takeover, or "".
	Remedy string
}

// A JSONChange is one resource in the plan JSON of a driver whose tool has no such format.
type JSONChange struct {
	Address, Type string
	Action        changeset.Action
	// After is the resource after the change, or nil.
	After *document.Node
}

// PlanJSON returns a Proposal.JSON in the shape of Terraform's resource_changes, so that one policy can cover all kinds.
func PlanJSON(changes ...JSONChange) func(context.Context, io.Writer) error {
	return func(_ context.Context, w io.Writer) error {
		list := document.NewList()
		for _, c := range changes {
			list.Append(c.node())
		}
		_, err := w.Write(document.EncodeJSON(document.NewMap(document.NewField("resource_changes", list))))
		return err
	}
}

func (c JSONChange) node() *document.Node {
	actions := []string{string(c.Action)}
	switch c.Action {
	case changeset.Destroy:
		actions = []string{"delete"}
	case changeset.Replace:
		actions = []string{"delete", "create"}
	}
	if c.After == nil {
		c.After = document.NewNull()
	}
	return document.NewMap(
		document.NewField("address", document.NewString(c.Address)),
		document.NewField("type", document.NewString(c.Type)),
		document.NewField("change", document.NewMap(
			document.NewField("actions", document.NewStrings(actions)), document.NewField("after", c.After))))
}
