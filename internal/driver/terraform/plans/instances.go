package plans

import (
	"cmp"

	tfjson "github.com/hashicorp/terraform-json"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
)

// An Instance is a managed resource instance of a plan, changed or not. Deposed objects are none.
type Instance struct {
	// Address is the address in the plan. Stored is that in the state, which differs if the plan moves the instance, and is "" if the
	// plan creates or imports it.
	Address, Stored string
	// Action is "" if the plan does not change the object.
	Action changeset.Action
}

// Declared reports whether the code has the instance.
func (i Instance) Declared() bool {
	return i.Action != changeset.Destroy && i.Action != changeset.Forget
}

// Imported reports whether the plan imports the instance.
func (i Instance) Imported() bool { return i.Stored == "" && i.Action != changeset.Create }

// Moved reports whether the plan changes the instance's address.
func (i Instance) Moved() bool { return i.Stored != "" && i.Stored != i.Address }

func (p *Plan) addInstance(r *tfjson.ResourceChange) {
	isManaged := r.Mode == tfjson.ManagedResourceMode || r.Mode == "" // the text of a remote run names no mode
	if !isManaged || r.DeposedKey != "" {
		return
	}
	i := Instance{Address: r.Address, Action: changeset.Action(actionOf(r.Change))}
	if i.Action != changeset.Create && r.Change.Importing == nil {
		i.Stored = cmp.Or(r.PreviousAddress, r.Address)
	}
	p.Instances = append(p.Instances, i)
}
