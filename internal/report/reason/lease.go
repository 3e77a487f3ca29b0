package reason

import "fmt"

// A Lease has the facts about the lock of a Unit. For unsaved state without a lease, only Environment and Unit are set.
type Lease struct {
	Environment, Unit, UID, Token, Owner string
	// Age is the time since it was taken, or "" if that is unknown. AtLeast is set if it may be older.
	Age     string
	AtLeast bool
	// Page is the URL of the holder's workflow run, or "".
	Page string
}

// Of returns the reason of a kind whose fact is a lease.
func (k Kind) Of(lease Lease) List { return List{{Kind: k, Lease: &lease}} }

// WithRelease adds the command that releases a lease, unless the list has it already.
func (l List) WithRelease(lease Lease) List {
	if l.Has(RecoverProcess, RecoverWorkflow) {
		return l
	}
	return l.And(ReleaseLease.Of(lease))
}

func (l *Lease) fact(name string) string {
	switch name {
	case "owner":
		return l.Owner
	case "holder":
		return l.holder()
	case "recover":
		return l.RecoverCommands()
	case "release":
		return l.ReleaseCommand()
	case "confirm":
		return l.ConfirmCommand()
	case "inspect":
		return "gitopsctr status --environment " + l.Environment + " --verbose"
	case "byHand":
		return fmt.Sprintf("gitopsctr delete unit --environment %s --name %s --uid %s --torn-down-by-hand", l.Environment, l.Unit, l.UID)
	}
	panic("a wording names the unknown fact " + name)
}

func (l Lease) holder() string {
	text := "leased by " + l.Owner
	switch {
	case l.Age == "":
	case l.AtLeast:
		text += " for more than " + l.Age
	default:
		text += " for " + l.Age
	}
	if l.Page != "" {
		text += " (" + l.Page + ")"
	}
	return text
}

// RecoverCommands returns the commands that release the lease of a run that has ended. The first checks that itself, which only works on
// the holder's host or with access to the forge. The second trusts the user, so its token keeps it from releasing a later lease.
func (l Lease) RecoverCommands() string {
	return fmt.Sprintf("gitopsctr recover ended-runs --environment %s --unit %s; if the lease stays: %s", l.Environment, l.Unit, l.ReleaseCommand())
}

// ReleaseCommand returns the command that removes the lease.
func (l Lease) ReleaseCommand() string {
	return fmt.Sprintf("gitopsctr recover-effect-lease --environment %s --unit %s --uid %s --token %s --confirm-stopped",
		l.Environment, l.Unit, l.UID, l.Token)
}

// ConfirmCommand returns the command that releases the Unit after state recovery.
func (l Lease) ConfirmCommand() string {
	return fmt.Sprintf("gitopsctr confirm-recovery --environment %s --unit %s --confirm-dealt-with", l.Environment, l.Unit)
}
