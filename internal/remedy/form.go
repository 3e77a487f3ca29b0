package remedy

import "github.com/gitopsctr/gitopsctr/internal/form"

// Form returns the run that starts the operation in a new workflow, or the zero Run if the form cannot start it.
func (r Remedy) Form() form.Run {
	r = r.printed()
	run := func(op form.Operation, entries ...form.Entry) form.Run {
		return form.New(op, r.Environment, entries...)
	}
	unit, units, services := entry(form.Unit, r.Name), form.List(form.Unit, r.Units), form.List(form.Service, r.Services)
	//exhaustive:enforce
	switch r.Operation {
	case LiftHold:
		return run(form.LiftHold, form.List(form.Revision, r.Holds), services, units)
	case KeepRestored:
		return run(form.Hold, units, entry(form.Reason, r.Reason))
	case Converge:
		if !r.WithoutProducers && r.Branch == "" {
			return run(form.Converge, append(r.selectingEntries(), entry(form.Approve, r.Approval))...)
		}
	case Promote:
		return run(form.Promote, r.promotionEntries()...)
	case Rollback:
		return run(form.Rollback, services, units, entry(form.Revision, r.Revision), entry(form.Reason, r.Reason))
	case Delete:
		return run(form.Delete, r.deleted())
	case StopManaging:
		return run(form.Delete, r.deleted(), entry(form.Approve, "keep-resources"))
	case CancelDelete:
		return run(form.CancelDelete, r.deleted())
	case ConfirmTeardown:
		return run(form.ConfirmDestroyed, unit)
	case DestroyFirst, Reapply, AcceptResult:
		return run(form.Reapply, unit)
	case Rebuild:
		return run(form.RebuildWithoutState, unit)
	case Recover:
		return run(form.Recover, unit)
	case ReleaseLease:
		return run(form.ReleaseLease, unit, entry(form.ID, r.Token))
	case UnlockState:
		return run(form.UnlockState, unit, entry(form.ID, r.ID))
	case PushUnsavedState:
		return run(form.PushUnsavedState, unit)
	case ConfirmRecovery:
		return run(form.ConfirmStateStored, unit, entry(form.ID, r.Token))
	case ShowStatus:
		return run(form.Status)
	case Opaque, ShowLeases, ShowOutputs:
	}
	return form.Run{}
}

// CommandOrForm returns the command and the form's operation, for a text that reaches both terminals and pages as it is.
func (r Remedy) CommandOrForm() string {
	return r.Command() + ", or the workflow's operation " + string(r.Form().Operation())
}

// selectingEntries returns the selection of a Converge or a Promote. It is Covered if that is set.
func (r Remedy) selectingEntries() []form.Entry {
	if len(r.Covered) > 0 {
		r.Services, r.Units = nil, r.Covered
	}
	return []form.Entry{form.List(form.Service, r.Services), form.List(form.Unit, r.Units)}
}

// promotionEntries returns the entries of a Promote.
func (r Remedy) promotionEntries() []form.Entry {
	if r.Settings {
		r.Release = "last"
	}
	from := form.Source{Environment: r.Source, Release: r.Release}
	return append(r.selectingEntries(), entry(form.From, from.String()), entry(form.Revision, r.Hotfix), entry(form.Approve, r.Approval),
		entry(form.ID, r.PlanID))
}

// deleted returns the entry that names the Unit or the Stack of a deletion.
func (r Remedy) deleted() form.Entry {
	if r.Kind == "stack" {
		return entry(form.Service, r.Name)
	}
	return entry(form.Unit, r.Name)
}

func entry(f form.Field, value string) form.Entry { return form.Entry{Field: f, Value: value} }
