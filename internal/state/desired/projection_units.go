package desired

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/project/stack"
)

// All Stacks of a template are expanded from the same text and source commit. This file decides which of their Units a request
// changes, so that they can still be released independently.
//
// For example, the Stacks shop and blog share a template, and a request names only shop. The template moves to the request's commit,
// so both Stacks are expanded again. If that commit changes files of blog's Units, those Units are "retained": they keep their
// documents, and their bindings still name the older projection, until a request includes them.

// A Pinning says when a Stack's Unit moves to the source revision of its declaration. A changed input hash always moves it.
type Pinning uint8

// The pinnings.
const (
	// MoveAlways is for an authored revision, and for a template that the request names.
	MoveAlways Pinning = iota
	// MoveIfChanged treats the Unit as a direct one: it moves if its external inputs changed or its revision is lost.
	MoveIfChanged
	// MoveIfRehashed moves the Unit only with a new input hash. It is for a Unit outside the request whose binding is current.
	MoveIfRehashed
)

// selects reports whether the request's selection, if it has one, includes a Unit.
func (p *projector) selects(unit string) bool {
	return (p.Selected == nil || p.Selected[unit]) && !p.LeftOut.Has(unit)
}

// requests reports whether the request includes a Unit of an expanded Stack.
func (p *projector) requests(e *expansion, unit string) bool {
	return p.selects(unit) && (e.asked || e.template.movesUnits)
}

// repeats reports whether an expanded Unit is outside the request, and has the declaration that its desired Stack has.
func (p *projector) repeats(e *expansion, u stack.Unit) bool {
	return !p.requests(e, e.metadata.Name+"/"+u.Name) && !changesSpec(e.before, u)
}

// leftOver returns the local names of the Units that a rollback left in a Stack without a declaration, and that the new projection
// does not declare either. They stay until a request includes them.
func (p *projector) leftOver(e *expansion) []string {
	return slices.DeleteFunc(stack.Undeclared(e.before), func(local string) bool {
		declared := slices.ContainsFunc(e.units, func(u stack.Unit) bool { return u.Name == local })
		return declared || p.requests(e, e.metadata.Name+"/"+local)
	})
}

// pinning returns the Pinning of an expanded Unit.
func (p *projector) pinning(e *expansion, u stack.Unit) Pinning {
	selected := p.selects(e.metadata.Name + "/" + u.Name)
	switch {
	case u.OwnRevision || (selected && e.template.movesUnits):
		return MoveAlways
	case selected && e.asked:
		return MoveIfChanged
	case stack.IsBound(e.before, u.Name):
		return MoveIfRehashed
	}
	return MoveAlways // it has been waiting since an earlier request, and now gets that request's change
}

// retained returns the local names of the Units that get no declaration. They keep their documents, as direct Units outside the
// request do, until a request includes them. Only existing Units outside the request are retained, in these cases:
//   - Its Stack is left out; see retainsLeftOut.
//   - The Unit is frozen, or was left at an older projection before.
//   - The new projection changes the Unit, and the request has a selection or changes the files of such a Unit in this Stack.
//   - Its source commit is lost; see retainLost.
//
// So if an edit of the template changes only specs, a request without a selection applies it to all Stacks.
func (p *projector) retained(e *expansion) (map[string]bool, error) {
	retained := map[string]bool{}
	var changed []string
	anyFilesChanged := false
	for i, u := range e.units {
		name := e.metadata.Name + "/" + u.Name
		if !p.mayRetain(e, i) {
			continue
		}
		outdated := !stack.IsBound(e.before, u.Name)
		if p.LeftOut.Has(name) {
			var err error
			if retained[u.Name], err = p.retainsLeftOut(e, i); err != nil {
				return nil, err
			}
			continue
		}
		if (outdated && p.staysOutdated(e, name)) || slices.Contains(p.Frozen, name) {
			retained[u.Name] = true
			keepsFiles := p.PromotedSources && !p.followsNewCommit(e, e.before, u)
			mayStayBound := keepsFiles && !outdated && !e.asked
			p.out.staysBound[name] = mayStayBound && !changesSpec(e.before, u)
			continue
		}
		filesChanged, err := p.changesFiles(e, e.before, i)
		if err != nil {
			return nil, err
		}
		if filesChanged || changesSpec(e.before, u) {
			changed = append(changed, u.Name)
			anyFilesChanged = anyFilesChanged || filesChanged
		}
	}
	if p.Selected != nil || anyFilesChanged {
		for _, name := range changed {
			retained[name] = true
		}
	}
	return retained, p.retainLost(e, retained, changed)
}

// retainLost adds to retained the existing Units outside the request whose source commit is lost. They cannot be built again, which must
// not stop the request. changed are the Units that the new projection changes.
func (p *projector) retainLost(e *expansion, retained map[string]bool, changed []string) error {
	for i, u := range e.units {
		name := e.metadata.Name + "/" + u.Name
		if retained[u.Name] || !p.mayRetain(e, i) {
			continue
		}
		lost, err := p.SourceLost(name, u.SourceRevision())
		if err != nil {
			return err
		}
		if lost {
			retained[u.Name] = true
			p.out.staysBound[name] = stack.IsBound(e.before, u.Name) && !slices.Contains(changed, u.Name)
		}
	}
	return nil
}

// mayRetain reports whether the expansion's Unit i exists, is valid, and is outside the request.
func (p *projector) mayRetain(e *expansion, i int) bool {
	name := e.metadata.Name + "/" + e.units[i].Name
	return p.State.Unit(name) != nil && e.authored[i].err == nil && !p.requests(e, name)
}

// templateMove returns the commits of a Unit's files in the desired Stack before and in its new expansion. moves reports whether they
// differ because of the template's commit.
func templateMove(before *document.Node, u stack.Unit) (from, to string, moves bool) {
	from = before.Path("structuralProjection", "units", u.Name, "spec", "source", "revision").Str()
	to = u.SourceRevision()
	return from, to, from != to && from != "" && to != "" && !u.OwnRevision
}

// changesSpec reports whether an expanded Unit differs from its declaration in the desired Stack, apart from the template's commit.
func changesSpec(before *document.Node, u stack.Unit) bool {
	previous := before.Path("structuralProjection", "units", u.Name, "spec")
	if _, to, moves := templateMove(before, u); moves {
		previous = previous.WithAt("/source/revision", document.NewString(to))
	}
	return !document.Equal(previous, u.Spec)
}

// followsNewCommit reports whether the template has a new commit, from which an expanded Unit would take its files.
func (p *projector) followsNewCommit(e *expansion, before *document.Node, u stack.Unit) bool {
	_, _, moves := templateMove(before, u)
	isRemote := e.template.sourceContext.Get("repository").Str() != "."
	return moves && (isRemote || !p.PromotedSources)
}

// changesFiles reports whether the template's new commit changes the files of the expansion's Unit i.
func (p *projector) changesFiles(e *expansion, before *document.Node, i int) (bool, error) {
	if !p.followsNewCommit(e, before, e.units[i]) {
		return false, nil
	}
	from, to, _ := templateMove(before, e.units[i])
	owner := &resource.OwnerReference{Name: e.metadata.Name}
	return p.SourceChanged(&Declaration{File: e.template.content.File, Unit: e.authored[i].unit, Owner: owner}, from, to)
}

// staysOutdated reports whether a Unit outside the request that is bound to an older projection keeps its document. With a
// selection it always does. Without one, it does only if it was left out on purpose. If it waits for evidence, or its whole Stack
// is still at an older projection, its change is unfinished and it is resolved.
func (p *projector) staysOutdated(e *expansion, unit string) bool {
	if p.Selected != nil {
		return true
	}
	return p.State.Blocks[unit] == "" && stack.IsActive(e.before)
}

// Retains reports whether a projection, which may be nil, includes a Unit's Stack but leaves the Unit without a declaration.
func (p *Projection) Retains(unit string) bool { return p != nil && p.retained[unit] }
