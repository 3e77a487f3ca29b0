package finalizer

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A Cancellation removes deletion marks.
type Cancellation struct {
	Edits []gitstate.Edit
	// Units are those that lose their marks, sorted.
	Units []string

	state *observed.State
	roots observed.RootIndex
}

// Cancel removes the deletion mark of a Unit or a root. For a Stack it also removes the marks of its Units and of its StackTemplate.
func Cancel(state *observed.State, kind, name string) (*Cancellation, error) {
	roots, err := state.Roots.All()
	if err != nil {
		return nil, err
	}
	c := &Cancellation{state: state, roots: roots}
	if kind == "Unit" {
		return c, c.unmarkUnit(name)
	}
	return c, c.unmarkRoot(roots.Get(kind, name))
}

// CancelRemedy returns the operation that cancels the deletion of a desired Unit, or of the Stack with which it is deleted. It returns nil
// if there is no such deletion, or if it is too late.
func CancelRemedy(state *observed.State, unit string) []remedy.Remedy {
	u := state.Unit(unit)
	if u == nil || u.Metadata.Deletion == nil {
		return nil
	}
	if stack := state.Roots.Owner(u).Metadata; stack.Deletion != nil {
		return CancelStackRemedy(state, stack)
	}
	if _, err := Cancel(state, "Unit", unit); err != nil {
		return nil
	}
	return []remedy.Remedy{remedy.Remedy{Operation: remedy.CancelDelete}.About(state.Environment, unit, u.Metadata.UID)}
}

// CancelStackRemedy is CancelRemedy for a Stack that is marked for deletion. It is too late once one of its Units is torn down.
func CancelStackRemedy(state *observed.State, stack resource.Metadata) []remedy.Remedy {
	if _, err := Cancel(state, "Stack", stack.Name); err != nil {
		return nil
	}
	return []remedy.Remedy{{Operation: remedy.CancelDelete, Environment: state.Environment, Kind: "stack", Name: stack.Name, UID: stack.UID}}
}

func (c *Cancellation) unmarkUnit(name string) error {
	tooLate := fmt.Errorf("cannot cancel the deletion: %s is already torn down; finish it with converge, then apply the document again", name)
	u := c.state.Unit(name)
	if u == nil {
		return tooLate
	}
	if err := u.CheckMark(); err != nil || u.Metadata.Deletion == nil {
		return err
	}
	if evidence, err := Evidence(c.state.Observed.Tree, u); err != nil || evidence != nil {
		return cmp.Or(err, tooLate)
	}
	metadata := u.Metadata
	metadata.Deletion = nil
	c.Units = append(c.Units, name)
	return c.write(u.Path, u.With(metadata).Encode)
}

func (c *Cancellation) unmarkRoot(root *observed.Root) error {
	if root == nil || root.Metadata.Deletion == nil {
		return nil
	}
	unmarked := root.Root
	unmarked.Metadata.Deletion = nil
	for _, binding := range root.Bindings() {
		if err := c.unmarkUnit(root.Name + "/" + binding.Key); err != nil {
			return err
		}
	}
	slices.Sort(c.Units)
	if err := c.unmarkRoot(c.roots.Template(root.TemplateName())); err != nil {
		return err
	}
	return c.write(root.Path, unmarked.Encode)
}

func (c *Cancellation) write(path string, encode func(document.Format) ([]byte, error)) error {
	data, err := encode(document.FormatOf(path))
	c.Edits = append(c.Edits, gitstate.Edit{Path: path, Content: data})
	return err
}
