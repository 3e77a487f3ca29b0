package moved

import (
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/base/lists"
)

// Routes say where the resources of a run may belong. Only the run's plan shows which of them exist, and which addresses its code has.
type Routes struct {
	// Rollback is set for the routes of Undo.
	Rollback bool
	// To has the destinations of the resource at each address, newest first. A rollback has one for each.
	To map[string][]string
	// LastSeen is higher for the addresses that the log has named later. A resource is most likely at its highest one.
	LastSeen map[string]int
	// Imported is true for the addresses of the resources that were imported since the target of a rollback.
	Imported map[string]bool
	// Forgotten is true for the addresses of the resources that were forgotten since the target of a rollback.
	Forgotten map[string]bool
}

// Undo returns the routes of a rollback: they lead each resource to the address that it had at the rollback's target. reached reports whether
// a step was deployed by then. It is called from the newest step backwards, until it returns true.
func (l Log) Undo(reached func(Step) bool) Routes {
	position := len(l)
	for position > 0 && !reached(l[position-1]) {
		position--
	}
	routes := Routes{Rollback: true, To: map[string][]string{}, LastSeen: l.lastSeen(), Imported: l[position:].imported(),
		Forgotten: l[position:].forgotten()}
	for address, r := range l.trace() {
		if then := r.addressBefore(position); then != address {
			routes.To[address] = []string{then}
		}
	}
	return routes
}

// Redo returns the routes of any other run: the moves that rollbacks have undone, each composed with those that followed it.
func (l Log) Redo() Routes {
	routes := Routes{To: map[string][]string{}, LastSeen: l.lastSeen()}
	for address, r := range l.trace() {
		if to := r.undoneAfter(address); len(to) > 0 {
			routes.To[address] = to
		}
	}
	return routes
}

// lastSeen returns Routes.LastSeen.
func (l Log) lastSeen() map[string]int {
	seen := map[string]int{}
	for position, s := range l {
		for _, m := range s.Moves {
			seen[m.From], seen[m.To] = 2*position, 2*position+1
		}
	}
	return seen
}

// imported is true for each address that a resource has had since the log imported it, unless another resource has taken that address.
func (l Log) imported() map[string]bool {
	imported := map[string]bool{}
	for _, s := range l {
		arrived := map[string]bool{}
		for _, m := range s.Moves {
			arrived[m.To] = imported[m.From]
		}
		for _, address := range s.Created {
			arrived[address] = false
		}
		for _, address := range s.Imported {
			arrived[address] = true
		}
		maps.Copy(imported, arrived)
	}
	return imported
}

// forgotten is true for each address that a resource has had before the log forgot it.
func (l Log) forgotten() map[string]bool {
	forgotten := map[string]bool{}
	for _, s := range slices.Backward(l) {
		addresses := slices.Clone(s.Forgotten)
		for _, m := range s.Moves {
			if forgotten[m.To] {
				addresses = append(addresses, m.From)
			}
		}
		for _, address := range addresses {
			forgotten[address] = true
		}
	}
	return forgotten
}

// A resource is one instance, with its moves in order. It has at least one.
type resource struct{ moves []stepMove }

// A stepMove is a Move with the position and the kind of its Step.
type stepMove struct {
	Move
	position int
	rollback bool
}

// resources has the moved resource that was last seen at each address.
type resources map[string]*resource

// trace follows the resources through the log.
func (l Log) trace() resources {
	known := resources{}
	for position, s := range l {
		arrived := resources{}
		for _, m := range s.Moves {
			if known[m.From] == nil {
				known[m.From] = &resource{}
			}
			r := known[m.From]
			r.moves = append(r.moves, stepMove{m, position, s.Rollback})
			arrived[m.To] = r
		}
		maps.Copy(known, arrived)
		for _, address := range s.Created {
			if known.isFormer(address) {
				delete(known, address)
			}
		}
	}
	return known
}

// isFormer reports whether a resource has left an address. A creation at its present address only replaces the resource.
func (known resources) isFormer(address string) bool {
	r := known[address]
	return r != nil && r.address() != address
}

func (r *resource) address() string { return r.moves[len(r.moves)-1].To }

// addressBefore returns the resource's address before the step at a position.
func (r *resource) addressBefore(position int) string {
	if i := slices.IndexFunc(r.moves, func(m stepMove) bool { return m.position >= position }); i >= 0 {
		return r.moves[i].From
	}
	return r.address()
}

// undoneAfter returns the addresses that the resource had after the given one, and that a rollback took from it, newest first.
func (r *resource) undoneAfter(address string) (later []string) {
	for i, m := range slices.Backward(r.moves) {
		if !m.rollback {
			continue
		}
		undone := r.undoneBy(i)
		later = lists.AppendNew(later, undone[:max(0, slices.Index(undone, address))]...)
	}
	return later
}

// undoneBy returns the addresses that releases have given the resource since it left the destination of a rollback's move, newest first,
// and then that destination.
func (r *resource) undoneBy(rollback int) (addresses []string) {
	back := r.moves[rollback]
	for _, m := range slices.Backward(r.moves[:rollback]) {
		if m.rollback {
			continue
		}
		addresses = append(addresses, m.To)
		if m.From == back.To {
			return append(addresses, back.To)
		}
	}
	// No recorded release has left that destination. One that followed a rollback may have passed it, with two blocks in one plan.
	since := addresses[:max(0, slices.Index(addresses, back.To))]
	return append(since, back.From, back.To)
}
