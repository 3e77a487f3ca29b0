package report

// An Operation names the command or the step that a run belongs to.
type Operation string

// The operations whose runs the engine reports. A command that fails before its run starts reports its own name.
const (
	OpApply         Operation = "apply"
	OpConverge      Operation = "converge"
	OpReconcile     Operation = "reconcile"
	OpPlan          Operation = "plan"
	OpVerify        Operation = "verify"
	OpStatus        Operation = "status"
	OpValidate      Operation = "validate"
	OpPromote       Operation = "promote"
	OpRollback      Operation = "rollback"
	OpDelete        Operation = "delete"
	OpHold          Operation = "hold"
	OpLiftHold      Operation = "lift-hold"
	OpRecover       Operation = "recover"
	OpRecoverOpaque Operation = "recover-opaque-unit"
	OpResolveOpaque Operation = "resolve-opaque-unit"
)

// The operations that only pages name: a pull request's preview, and entries of the workflow's form.
const (
	OpPreview       Operation = "preview"
	OpReapply       Operation = "reapply"
	OpDeleteRemoved Operation = "delete-removed"
	OpCancelDelete  Operation = "cancel-delete"
	OpPlanPromotion Operation = "plan-promotion"
)
