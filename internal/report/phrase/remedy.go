package phrase

import "github.com/gitopsctr/gitopsctr/internal/report/remedy"

// purposes has the words that introduce each operation.
//
//exhaustive:enforce
var purposes = map[remedy.Operation]string{
	remedy.Opaque:          "to resolve it",
	remedy.LiftHold:        "to lift the hold",
	remedy.KeepRestored:    "to keep the restored release",
	remedy.Converge:        "to deploy the other changes",
	remedy.Promote:         "to promote the other changes",
	remedy.Rollback:        "to restore the previous release",
	remedy.Delete:          "to delete it",
	remedy.StopManaging:    "to stop managing it",
	remedy.ConfirmTeardown: "once its resources are removed",
	remedy.DestroyFirst:    "to destroy it now, if a successor needs its resources gone",
	remedy.Recover:         "once all its processes have stopped",
	remedy.ReleaseLease:    "if the lease stays",
	remedy.ConfirmRecovery: "once its state is recovered",
	remedy.ShowLeases:      "to see how to release it",
	remedy.ShowStatus:      "to see why",
}

// Remedy returns a clause that says why and how to run an operation. The Style must have Run.
func (s Style) Remedy(r remedy.Remedy) string { return purposes[r.Operation] + ", " + s.Run(r) }
