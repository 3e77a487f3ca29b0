package forecast

import "github.com/gitopsctr/gitopsctr/internal/deploy/inputs"

// A Reach decides which Units a pull request reviews.
//
// A plan compares a commit with the deployed state, so that of a pull request also shows the work that is pending on its base. The pull
// request reaches the Units that it edits and their consumers. But it reaches a Unit with pending work only through that Unit's own edits,
// or through a producer that changes something.
type Reach struct {
	unit func(name string) plannedUnit
	// pending reports whether a Unit has work without the pull request. It is costly, and called only if the answer matters.
	pending func(name string) bool
	// impacts caches the results. It starts with the producers in other environments.
	impacts map[string]impact
}

// A plannedUnit holds the facts about one Unit that a Reach needs.
type plannedUnit struct {
	edit      inputs.Edit
	producers []string
	// changes is set if its deployment may change something, and changesState if that includes the outputs in its Terraform state.
	changes, changesState bool
}

// An impact is the relation of a pull request to one Unit.
type impact struct {
	// downstream is set if the pull request edits the Unit or one of its transitive producers.
	downstream bool
	// reached is set if the pull request reviews the Unit's plan.
	reached bool
	// changes is set if the Unit's deployment may change something, whether or not it is reached.
	changes bool
	// changesState is set if the pull request changes the outputs in the state of the Unit or of a transitive producer. Any consumer may
	// read those with terraform_remote_state.
	changesState bool
}

// Includes reports whether the pull request reviews the plan of a Unit.
func (r Reach) Includes(name string) bool { return r.impactOn(name).reached }

func (r Reach) impactOn(name string) impact {
	if known, ok := r.impacts[name]; ok {
		return known
	}
	r.impacts[name] = impact{} // ends a cycle of references
	u := r.unit(name)
	result := impact{downstream: u.edit != inputs.Unedited, reached: u.edit == inputs.OwnEdit, changes: u.changes}
	followsPending := false
	for _, producer := range u.producers {
		from := r.impactOn(producer)
		passesChange := from.changesState || (from.reached && from.changes)
		result.reached = result.reached || passesChange
		result.downstream = result.downstream || from.downstream
		result.changesState = result.changesState || from.changesState
		followsPending = followsPending || (from.changes && !from.reached)
	}
	if result.downstream && !result.reached {
		result.reached = !followsPending && !r.pending(name)
	}
	if result.reached && u.changesState {
		result.changesState = true
	}
	r.impacts[name] = result
	return result
}
