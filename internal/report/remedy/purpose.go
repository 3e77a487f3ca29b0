package remedy

// Purpose returns the words that introduce the operation.
func (r Remedy) Purpose() string { return purposes[r.Operation] }

//exhaustive:enforce
var purposes = map[Operation]string{
	Opaque:          "to resolve it",
	LiftHold:        "to lift the hold",
	KeepRestored:    "to keep the restored release",
	Converge:        "to deploy the other changes",
	Promote:         "to promote the other changes",
	Rollback:        "to restore the previous release",
	Delete:          "to delete it",
	StopManaging:    "to stop managing it",
	ConfirmTeardown: "once its resources are removed",
	DestroyFirst:    "to destroy it now, if a successor needs its resources gone",
	Recover:         "once all its processes have stopped",
	ReleaseLease:    "if the lease stays",
	ConfirmRecovery: "once its state is recovered",
	ShowLeases:      "to see how to release it",
	ShowStatus:      "to see why",
}
