// Package changeset compares a plan with the plans that were reviewed.
//
// A driver describes its plan as Resources, which hold real values and stay in memory. A Record keeps only addresses, actions,
// changed attributes and digests of values that are not sensitive. Compare returns the parts of a plan that no record allows.
// The package knows nothing about tools, Git or forges.
package changeset

// An Action is one thing that happens to a resource.
type Action string

// The actions.
const (
	Create  Action = "create"
	Update  Action = "update"
	Replace Action = "replace"
	Destroy Action = "destroy"
	Forget  Action = "forget"
	Move    Action = "move"
	Import  Action = "import"
	Run     Action = "run" // a hook or a Terraform action
)

// Destructive reports whether the action deletes a live resource.
func (a Action) Destructive() bool { return a == Destroy || a == Replace }

// Loses reports whether the action deletes a live resource or stops managing it.
func (a Action) Loses() bool { return a.Destructive() || a == Forget }

// includes reports whether a review of action a also allows action b. A replacement becomes an update if an unknown value turns out to
// be unchanged, and a creation if it was interrupted.
func (a Action) includes(b Action) bool {
	if a == b {
		return true
	}
	return a == Replace && (b == Update || b == Create)
}

// An Order says which half of a replacement comes first. It is empty for other actions, and if the driver has no choice.
type Order string

// The orders.
const (
	CreateFirst  Order = "create-first"
	DestroyFirst Order = "destroy-first"
)

// OutputPrefix begins the address of a Terraform output.
const OutputPrefix = "output."

// UnitAddress returns the address of a Unit that is reviewed as a whole.
func UnitAddress(kind, name string) string { return kind + " " + name }

// FilesAttribute is the name of the attribute that lists the changed input files of a Unit that is reviewed as a whole.
const FilesAttribute = "(files)"

// A Resource is one planned action. A resource that is moved and updated appears twice.
type Resource struct {
	Address       string
	Action        Action
	Order         Order
	Before, After Value
	// LeftoverOf is the address of the resource whose failed creation or replacement left this object behind, or "". For a tainted
	// Terraform object it equals Address. A deposed object has an Address of its own.
	LeftoverOf string
	// Predicted is the same action as a plan with read-only credentials describes it, or nil. It lacks the values that the server adds,
	// such as defaults. A review of either form allows the action.
	Predicted *Resource
	// Incidental is set for an import that needs no review, because it changes no value and displaces no other deployer.
	Incidental bool
	// Type is the Kubernetes kind or the Terraform resource type, or "" for something else, such as a Helm release.
	Type string
	// HoldsData is set if deleting or replacing the resource can lose data that no deployment restores.
	HoldsData bool
	// Server is set for a type of virtual machine. It holds data, but only its owner knows whether its disks have any.
	Server bool
	// Stranded is set for a loss that only happens because a recorded move cannot be undone or made again, or because a rollback crosses
	// an import, or creates a forgotten resource again. It is a clause that says why.
	Stranded string
	// OtherVersion is set for a replacement that may only be due to another version of the tool, which nobody has chosen. It
	// says so in whole sentences.
	OtherVersion string
	// Contents are the addresses of the things with data that are deleted with the resource, such as the claims in a Namespace.
	// They are only shown: reviews and approval codes cover the resource.
	Contents []string
}

// IsLoss reports whether the action destroys or replaces the resource, or gives the role of a stranded one to an empty resource.
func (r Resource) IsLoss() bool { return r.Action.Destructive() || r.Stranded != "" }

// A Redactor replaces the secrets in a string.
type Redactor func(string) string
