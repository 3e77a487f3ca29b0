// Package dispatch describes the form with which users start the generated workflow: its operations, its fields and the entries of one run.
// The template, the jobs and the pages that advise a run all read the table in this file.
package dispatch

import "slices"

// An Operation is a choice of the form's field operation.
type Operation string

// The operations.
const (
	Converge            Operation = "converge"
	PlanPromotion       Operation = "plan-promotion"
	Promote             Operation = "promote"
	Rollback            Operation = "rollback"
	Hold                Operation = "hold"
	LiftHold            Operation = "lift-hold"
	Reapply             Operation = "reapply"
	Delete              Operation = "delete"
	DeleteRemoved       Operation = "delete-removed"
	CancelDelete        Operation = "cancel-delete"
	ConfirmDestroyed    Operation = "confirm-destroyed"
	ReplaceResource     Operation = "replace-resource"
	RebuildWithoutState Operation = "rebuild-without-state"
	Recover             Operation = "recover"
	ReleaseLease        Operation = "release-lease"
	UnlockState         Operation = "unlock-state"
	PushUnsavedState    Operation = "push-unsaved-state"
	ConfirmStateStored  Operation = "confirm-state-stored"
	Status              Operation = "status"
)

// A Row describes one operation.
type Row struct {
	Operation Operation
	// Fields are those that it uses. Each operation also accepts a Reason, which a rollback and a hold record.
	Fields []Field
	// Required are the fields without which it would do something else than its name says.
	Required []Field
	// Subject is set if exactly one of Unit and Service must have a value. It says what that value names.
	Subject string
	Traits  Trait
}

// A Trait is a property of an operation. Traits combine with "|".
type Trait int

// The traits.
const (
	// TakesStage accepts a stage in place of an environment, and TakesAllStages accepts AllStages.
	TakesStage Trait = 1 << iota
	TakesAllStages
	// Deploys marks an operation that a hold or a lock can stop.
	Deploys
	// Urgent marks one that deploys nothing from the source branch, and so runs even if a test of the team has failed.
	Urgent
	// Promotes marks one that plans a promotion. Only a workflow with a promotion target offers it.
	Promotes
	// RunsOneUnit marks one that refuses a list in the field Unit.
	RunsOneUnit
)

// rows has the order of the form's choices.
var rows = []Row{
	{Operation: Converge, Fields: []Field{Unit, Service, Approve}, Traits: TakesStage | TakesAllStages | Deploys},
	{Operation: PlanPromotion, Fields: []Field{Unit, Service, From, Revision}, Traits: TakesStage | Deploys | Promotes},
	{Operation: Promote, Fields: []Field{Unit, Service, From, Revision, Approve, ID}, Traits: TakesStage | Deploys | Promotes},
	{Operation: Rollback, Fields: []Field{Unit, Service, Revision, Approve}, Traits: TakesStage | Deploys | Urgent},
	{Operation: Hold, Fields: []Field{Unit, Service}, Traits: TakesStage | Urgent},
	{Operation: LiftHold, Fields: []Field{Unit, Service, Revision, ID}, Traits: TakesStage},
	{Operation: Reapply, Fields: []Field{Unit, Service, Approve}, Subject: "the Unit to deploy again", Traits: Deploys},
	{Operation: Delete, Fields: []Field{Unit, Service, Approve}, Subject: "the resource to delete", Traits: Deploys},
	{Operation: DeleteRemoved, Fields: []Field{Approve}, Traits: Deploys},
	{Operation: CancelDelete, Fields: []Field{Unit, Service}, Subject: "the resource to delete", Traits: Deploys | Urgent},
	{Operation: ConfirmDestroyed, Fields: []Field{Unit}, Required: []Field{Unit}, Traits: Deploys},
	{Operation: ReplaceResource, Fields: []Field{Unit, ID, Approve}, Required: []Field{Unit, ID}, Traits: Deploys | RunsOneUnit},
	{Operation: RebuildWithoutState, Fields: []Field{Unit, Approve}, Required: []Field{Unit}, Traits: Deploys | RunsOneUnit},
	{Operation: Recover, Fields: []Field{Unit}, Traits: Urgent},
	{Operation: ReleaseLease, Fields: []Field{Unit, ID}, Required: []Field{Unit, ID}, Traits: Urgent},
	{Operation: UnlockState, Fields: []Field{Unit, ID}, Required: []Field{Unit, ID}, Traits: Urgent},
	{Operation: PushUnsavedState, Fields: []Field{Unit}, Required: []Field{Unit}, Traits: Urgent},
	{Operation: ConfirmStateStored, Fields: []Field{Unit, ID}, Required: []Field{Unit}, Traits: Urgent},
	{Operation: Status, Fields: []Field{Unit, Service}, Traits: TakesStage | TakesAllStages | Urgent},
}

// Row returns the row of the operation, or false if the form has no such operation.
func (op Operation) Row() (Row, bool) {
	if i := slices.IndexFunc(rows, func(r Row) bool { return r.Operation == op }); i >= 0 {
		return rows[i], true
	}
	return Row{}, false
}

// Has reports whether the operation has a trait.
func (op Operation) Has(t Trait) bool {
	row, _ := op.Row()
	return row.Traits&t != 0
}

// Uses reports whether a field has an effect on the operation.
func (op Operation) Uses(f Field) bool {
	row, _ := op.Row()
	return slices.Contains(row.Fields, f)
}

// Names returns the operations that meet a condition, in the order of the form.
func Names(condition func(Operation) bool) (names []string) {
	for _, row := range rows {
		if condition(row.Operation) {
			names = append(names, string(row.Operation))
		}
	}
	return names
}

// Having returns the Names of the operations with a trait.
func Having(t Trait) []string { return Names(func(op Operation) bool { return op.Has(t) }) }

// All returns the Names of all operations.
func All() []string { return Names(func(Operation) bool { return true }) }
