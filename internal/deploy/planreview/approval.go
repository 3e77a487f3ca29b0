package planreview

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
)

// code returns the approval code, UNIT:HASH, with which an operator allows exactly the given changes of a blocked plan. The hash also
// covers the Unit's desired and deployed documents, so the code cannot be used for a later deployment.
func (r *Reviewer) code(s Subject, approved []changeset.Change) (string, error) {
	var causes []string
	// A failed check changes the code, so that an approval of the same changes for another reason does not override the check.
	if s.FailedCheck != nil {
		causes = []string{"plan-check"}
	}
	return newCode(s.Unit.Name, []string{r.scope.Environment, s.Unit.Blob, s.deployed()}, approved, causes)
}

// newCode returns the code of a Unit for an identity, and for changes and causes in any order.
func newCode(unit string, identity []string, approved []changeset.Change, causes []string) (string, error) {
	lines := slices.Clone(causes)
	for _, c := range approved {
		data, err := json.Marshal(c)
		if err != nil {
			return "", err
		}
		lines = append(lines, string(data))
	}
	slices.Sort(lines)
	lines = slices.Concat(identity, slices.Compact(lines))
	return unit + ":" + document.SHA256Hex([]byte(strings.Join(lines, "\n")))[:16], nil
}

// codeFor returns the code that overrides the objections to a plan.
func (r *Reviewer) codeFor(s Subject, p driver.Proposal, objections []objection) (string, error) {
	if s.tearsDown() {
		return r.code(s, r.changesOf(p))
	}
	var changes []changeset.Change
	for _, o := range objections {
		changes = append(changes, o.changes...)
	}
	return r.code(s, changes)
}

// approval returns the code that overrides the objections to a plan, if the operator has given it or an answer takes its place.
// Otherwise it returns an error that wraps ErrBlocked, lists the objections and asks for that code.
func (r *Reviewer) approval(ctx context.Context, s Subject, p driver.Proposal, objections []objection) (string, error) {
	code, err := r.codeFor(s, p, objections)
	if err != nil {
		return "", err
	}
	accepted := code
	if !s.answers(objections) {
		if accepted, err = r.accepted(ctx, s, p, objections, r.policy.Approvals); err != nil {
			return "", err
		}
	}
	if accepted != "" {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.approved[s.Unit.Name] = true
		return accepted, nil
	}
	var texts []string
	var remedies []remedy.Remedy
	for _, o := range objections {
		texts = append(texts, o.String())
		remedies = append(remedies, o.remedies...)
	}
	if s.namedIn(r.policy.Approvals) {
		texts = append(texts, "The given approval is for a different plan.")
	}
	needed := &ApprovalError{Code: code, Changes: r.blockedChanges(p, objections), UnlistedLosses: p.Incomparable != ""}
	for _, lost := range p.Resources {
		if lost.Stranded != "" {
			needed.Stranded = append(needed.Stranded, driver.ResourceChange{Action: string(lost.Action), Address: r.redact(lost.Address)})
		}
	}
	return "", remedy.Offer(fmt.Errorf("%w: %s\n%w", ErrBlocked, strings.Join(texts, "\n"), needed), remedies...)
}

// answers reports whether the user's answer overrides the objections.
func (s Subject) answers(objections []objection) bool {
	return s.Asked && !slices.ContainsFunc(objections, func(o objection) bool { return !o.answerable })
}

// namedIn reports whether one of the codes is for the Unit.
func (s Subject) namedIn(codes []string) bool {
	return slices.ContainsFunc(codes, func(code string) bool { return strings.HasPrefix(code, s.Unit.Name+":") })
}

// accepted returns the given code that overrides the objections to a plan, or "". That is the code of these objections, or else one from the
// plan of a promotion.
func (r *Reviewer) accepted(ctx context.Context, s Subject, p driver.Proposal, objections []objection, given []string) (string, error) {
	if !s.namedIn(given) {
		return "", nil
	}
	code, err := r.codeFor(s, p, objections)
	if err != nil || slices.Contains(given, code) {
		return code, err
	}
	return r.acceptedPlannedCode(ctx, s, p, objections, given)
}

// blockedChanges returns the actions and redacted addresses that an approval lets through: the losses of the plan, data first, and then
// the other changes of the objections. A loss is listed even if it needs no approval itself, so that the list never looks harmless when the
// plan is not.
func (r *Reviewer) blockedChanges(p driver.Proposal, objections []objection) (changes []driver.ResourceChange) {
	type key struct {
		action  changeset.Action
		address string
	}
	listed := map[key]bool{}
	add := func(action changeset.Action, address string, holdsData bool) {
		if !listed[key{action, address}] {
			listed[key{action, address}] = true
			changes = append(changes, driver.ResourceChange{Action: string(action), Address: address, HoldsData: holdsData})
		}
	}
	for _, lost := range lossOf(p).resources {
		add(lost.Action, r.redact(lost.Address), lost.HoldsData)
		for _, content := range lost.Contents {
			add(changeset.Destroy, r.redact(content), true)
		}
	}
	for _, o := range objections {
		for _, c := range o.changes {
			add(c.Action, c.Address, false)
		}
	}
	return changes
}

// An ApprovalError asks for the code that lifts a block.
type ApprovalError struct {
	Code string
	// Changes are those that the code lets through, in the order of blockedChanges.
	Changes []driver.ResourceChange
	// Stranded are those of them that lose a stranded resource.
	Stranded []driver.ResourceChange
	// UnlistedLosses is set if the plan cannot be read in full, so that the code may allow any change.
	UnlistedLosses bool
}

// Data returns the addresses of the things with data that the code allows to delete.
func (e *ApprovalError) Data() (addresses []string) {
	for _, c := range e.Changes {
		if c.HoldsData {
			addresses = append(addresses, c.Address)
		}
	}
	return addresses
}

func (e *ApprovalError) Error() string {
	return "To apply exactly these changes, repeat the command with --approve, or start a manual run with the input approve, set to " + e.Code
}
