package publish

import "slices"

// An Operation is a way to change a desired branch. Every Change names one. check-candidate verifies a candidate by
// replaying the operations that Operations returns, and only those can be proposed.
type Operation string

// The operations.
const (
	Apply          Operation = "apply"
	StackProgress  Operation = "stack-progress"
	Promote        Operation = "promotion"
	RollBack       Operation = "rollback"
	Delete         Operation = "delete"
	Orphan         Operation = "keep-resources"
	CancelDeletion Operation = "cancel-deletion"
	RecoverOpaque  Operation = "recover-opaque-unit"
	ResolveOpaque  Operation = "resolve-opaque-unit"
)

type operationRow struct {
	operation      Operation
	token, command string // see Operation.Token and Operation.Command
}

// operations are in the order in which check-candidate tries them: those that search the history come last.
var operations = []operationRow{
	{Promote, "promotion", "promote"},
	{Delete, "delete", "delete"},
	{Orphan, "delete", "delete"},
	{CancelDeletion, "delete", "delete"},
	{RecoverOpaque, "deletion-progression", "recovery"},
	{ResolveOpaque, "resolve-opaque-unit", "resolve-opaque-unit"},
	{StackProgress, "apply", "apply"},
	{RollBack, "rollback", "rollback"},
	{Apply, "apply", "apply"},
}

// Operations returns every operation that can be proposed.
func Operations() []Operation {
	out := make([]Operation, len(operations))
	for i, row := range operations {
		out[i] = row.operation
	}
	return out
}

// Token is the operation's name in candidate IDs and refs. It is "" for an operation that is not in the table.
func (o Operation) Token() string { return o.row().token }

// Command is the operation's name in a confirmation prompt.
func (o Operation) Command() string { return o.row().command }

func (o Operation) row() operationRow {
	if i := slices.IndexFunc(operations, func(row operationRow) bool { return row.operation == o }); i >= 0 {
		return operations[i]
	}
	return operationRow{}
}
