package inputs

import "context"

// An Edit says how a Unit differs between two commits.
type Edit int

// The values of Edit.
const (
	// Unedited means that nothing differs.
	Unedited Edit = iota
	// IncidentalEdit makes the Unit run again, although nothing that it reads differs. An edit of its foreign settings is one.
	IncidentalEdit
	// OwnEdit changes the Unit's document, or a file that it may read.
	OwnEdit
)

// Edit classifies the difference of a Unit's files between two commits. Files that cannot be compared count as an OwnEdit.
func (c *Comparer) Edit(ctx context.Context, u Unit, from, to string) Edit {
	switch {
	case c.WithForeignSettings().Same(ctx, u, from, to):
		return Unedited
	case c.Same(ctx, u, from, to):
		return IncidentalEdit
	}
	return OwnEdit
}
