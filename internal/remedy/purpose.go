package remedy

import "slices"

// Purpose returns the words that introduce the operation.
func (r Remedy) Purpose() string {
	switch {
	case r.Operation == Promote && r.Approval != "":
		return "to approve this plan and deploy it"
	case r.PlanID != "":
		return "to release exactly this plan"
	case r.Preparation != "":
		return "to deploy only that edit, as a hotfix"
	case r.WithSetting:
		return "to release both, once the source runs them"
	case r.Tested:
		return "to promote it as a release, which needs no approval for untested files"
	case r.Updates:
		return "to bring it up to date"
	case r.Replans:
		return "to plan again, because the source has changed between these plans"
	case r.Anyway:
		return "to release it anyway"
	case r.Resumes:
		return "to finish the interrupted work"
	case r.GoesFurther:
		return "if that release cannot be deployed, to restore the one before it"
	case r.AfterRevert:
		return "if the old values no longer work, first revert the release of this Unit, and then"
	case r.NewValues:
		return newValueSteps[r.Operation]
	case r.Overrides:
		return "to deploy a value in one step, undo its edit, set it in the Unit's variables, which override the file, and then"
	case r.Settings:
		return "to deploy only the settings"
	}
	return purposes[r.Operation]
}

var newValueSteps = map[Operation]string{
	LiftHold:     "if the old values no longer work",
	Converge:     "then, to deploy the present values",
	KeepRestored: "then, even if that fails, to keep the restored release",
}

//exhaustive:enforce
var purposes = map[Operation]string{
	Opaque:           "to resolve it",
	LiftHold:         "to lift the hold",
	KeepRestored:     "to keep the restored release",
	Converge:         "to deploy the other changes",
	Promote:          "to promote the other changes",
	Rollback:         "to restore the previous release",
	Delete:           "to delete it",
	StopManaging:     "to stop managing it",
	ConfirmTeardown:  "once its resources are removed",
	DestroyFirst:     "to destroy it now, if a successor needs its resources gone",
	Recover:          "once all its processes have stopped",
	ReleaseLease:     "if its run has stopped and the lock stays",
	ConfirmRecovery:  "if its state was recovered by hand",
	ShowLeases:       "to see how to release it",
	ShowOutputs:      "to read all outputs from the state",
	ShowStatus:       "to see why",
	CancelDelete:     "to cancel the deletion and keep it",
	Reapply:          "to deploy it again as Git describes it",
	AcceptResult:     "to accept the new result",
	Rebuild:          "if its state cannot be restored",
	UnlockState:      "if no process uses the state",
	PushUnsavedState: "to store the saved state",
}

// Risk returns the harm that the operation does if the user is mistaken about its purpose, or "".
func (r Remedy) Risk() string {
	if r.Returns {
		return "the rolled-back change can then return, unless it was fixed"
	}
	return risks[r.Operation]
}

// Unblocks reports whether the operation only removes a hold or a lock, so that the run which that has stopped must be repeated.
func (r Remedy) Unblocks() bool {
	return !r.NewValues && slices.Contains([]Operation{LiftHold, Recover, ReleaseLease, PushUnsavedState, ConfirmRecovery}, r.Operation)
}

var risks = map[Operation]string{
	ConfirmRecovery: "resources that the stored state lacks are then created again",
	Rebuild:         "all its resources are then created again",
}
