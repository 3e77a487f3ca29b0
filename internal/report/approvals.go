package report

import (
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// An ApprovalCode is a code that an operator has given to a job or that a plan asks for, with the changes that it approves. Its texts are redacted.
type ApprovalCode struct {
	Code, Unit string
	// Recorded is set if a blocked run has stored the changes, and Planned if they come from this run's plan. Otherwise they are unknown, and
	// the other fields are empty.
	Recorded, Planned bool
	// Whole is the action on a Unit whose tool has no plan of resources, or "".
	Whole changeset.Action
	// Changes begin with the losses of data, and then the other losses. Omitted counts the further changes.
	Changes []driver.ResourceChange
	Omitted int
	// UnlistedLosses is set if the code may destroy or replace resources that Changes lacks.
	UnlistedLosses bool
	// RunURL is the page of the blocked run, or "".
	RunURL string
}

// Known reports whether the changes of the code are known.
func (a ApprovalCode) Known() bool { return a.Recorded || a.Planned }

// Listing returns the code with the changes of a Unit of some kind.
func (a ApprovalCode) Listing(kind string, changes []driver.ResourceChange) ApprovalCode {
	for _, c := range changes {
		if c.Address == changeset.UnitAddress(kind, a.Unit) {
			a.Whole = changeset.Action(c.Action)
		} else {
			a.Changes = append(a.Changes, c)
		}
	}
	return a
}

// Unapproved returns the Units of a planned promotion whose approval codes are not among the given ones.
func Unapproved(run Run, given []string) (units []string) {
	for _, approval := range run.Approvals {
		if !slices.Contains(given, approval.Code) {
			units = append(units, approval.Unit)
		}
	}
	return units
}

// UnmatchedCodes returns a warning if some of the given approval codes are not among those that the plans need.
func UnmatchedCodes(needed []ApprovalCode, given []string) []Problem {
	unmatched := slices.DeleteFunc(slices.Clone(given), func(code string) bool {
		return slices.ContainsFunc(needed, func(a ApprovalCode) bool { return a.Code == code })
	})
	if len(unmatched) == 0 {
		return nil
	}
	e := Explain("no plan of this run has the approval code %s", Names(unmatched)).Advising("a code is valid only for the plan that showed it")
	return []Problem{e.Problem(Warning)}
}

// ExplainUnapproved words the refusal of a planned promotion that lacks some of its approval codes. It returns nil if it has them all.
func ExplainUnapproved(run Run, given []string) *Explanation {
	units := Unapproved(run, given)
	if len(units) == 0 || run.Next == nil {
		return nil
	}
	return Explain("nothing was promoted, because the plan needs an approval for %s", Names(units)).Offering(*run.Next)
}

// TeardownApproval returns the approval codes of all pending teardowns, separated by commas. An environment's policy may require an
// operator to approve each destroy with a code. Passing this list to the option approve lets the next run finish all of them.
//
// It returns "" if there are no codes. It also returns "" if the only code belongs to a destroy that this run attempted, because the
// error of that Unit shows the code already, or if the run has Approvals, which include the teardowns.
func TeardownApproval(run Run) string {
	if len(run.Approvals) > 0 {
		return ""
	}
	units := slices.DeleteFunc(slices.Clone(run.Units), func(u UnitResult) bool {
		return u.NeededApproval == "" || u.Action == Apply
	})
	if len(units) == 1 && units[0].Action == Destroy {
		return ""
	}
	codes := make([]string, len(units))
	for i, u := range units {
		codes[i] = u.NeededApproval
	}
	return strings.Join(codes, ",")
}
