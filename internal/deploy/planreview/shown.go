package planreview

import (
	"errors"
	"slices"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// Shown holds the plans that a command has put on the user's terminal before a question. A Unit whose real plan does more is stopped, so
// that the command can ask again. It is safe for concurrent use.
//
// An answer is a confirmation, not a review. Shown plans are never stored, and no Reviewer reads them, so they satisfy no Policy.
// The exception is "destroy: data", which leaves a loss to the answer: Check passes only if the plans named all of its data.
type Shown struct {
	// Streamed is set, before the first plan, if each plan is printed when it ends. Otherwise the question lists them.
	Streamed bool

	extent ChangeFilter
	redact changeset.Redactor

	mu    sync.Mutex
	plans map[string]shownPlan // by Unit
}

// A ChangeFilter selects the changes that must have been shown.
type ChangeFilter int

// The extents.
const (
	AllChanges ChangeFilter = iota
	// OnlyLosses lets a Unit make any change that neither destroys nor replaces a resource.
	OnlyLosses
)

// A shownPlan is the sum of the plans that were shown for one Unit.
type shownPlan struct {
	changes []changeset.Change
	// resources has the same changes by address, with the values that they started from.
	resources map[string][]changeset.Resource
	// losses counts the destroyed and replaced resources. It stands in for the addresses that an incomparable plan may lack.
	losses int
	// data has the addresses of the things with data that the plans delete.
	data []string
	// incomparable is set if the user was warned that the apply may do more than the plan.
	incomparable bool
	// blocked is the error with which the policy will stop the Unit, whatever the user answers, or nil.
	blocked error
}

// NewShown returns a Shown without plans.
func NewShown(extent ChangeFilter, redact changeset.Redactor) *Shown {
	return &Shown{extent: extent, redact: redact, plans: map[string]shownPlan{}}
}

// Add records a Unit's plan. The caller must show it, and get the user's confirmation, before the Unit runs.
func (s *Shown) Add(unit string, p driver.Proposal) {
	s.mu.Lock()
	defer s.mu.Unlock()
	plan := s.plans[unit]
	if plan.resources == nil {
		plan.resources = map[string][]changeset.Resource{}
	}
	for _, resource := range p.Resources {
		plan.resources[resource.Address] = append(plan.resources[resource.Address], resource)
		plan.changes = append(plan.changes, resource.Change(s.redact))
	}
	plan.losses = max(plan.losses, lossesOf(p))
	plan.data = append(plan.data, lossOf(p).data().names(s.redact)...)
	plan.incomparable = plan.incomparable || p.Incomparable != ""
	s.plans[unit] = plan
}

// Block records the error with which the policy will stop a Unit, whatever the user answers. It is nil if there is none.
func (s *Shown) Block(unit string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	plan := s.plans[unit]
	plan.blocked = err
	s.plans[unit] = plan
}

// Judge returns the result of a Unit's plan as Blocked, with its approval code, if Block has recorded that it needs one.
func (s *Shown) Judge(plan report.UnitResult) (_ report.UnitResult, blocked bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	err := s.plans[plan.Unit].blocked
	needed, blocked := errors.AsType[*ApprovalError](err)
	if !blocked || plan.Is(report.Failed) {
		return plan, false
	}
	plan.Err, plan.NeededApproval = err.Error(), needed.Code
	return plan.WithOutcome(report.Blocked, plan.Reason), true
}

// Forget removes the plans of a Unit that has carried them out, so that they allow nothing a second time.
func (s *Shown) Forget(unit string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.plans, unit)
}

// Check returns an *UnconfirmedError if a Unit's real plan does more than its shown ones, or overwrites a value that they did not show.
func (s *Shown) Check(unit string, p driver.Proposal) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	shown, planned := s.plans[unit]
	resources := p.Resources
	if s.extent == OnlyLosses {
		resources = slices.DeleteFunc(slices.Clone(resources), func(r changeset.Resource) bool { return !r.IsLoss() })
	}
	differences := changeset.Compare(resources, shown.changes, s.redact)
	for _, r := range resources {
		if len(differences) == 0 && r.Overwrites(shown.resources[r.Address]) {
			return &UnconfirmedError{Beyond: []string{r.Change(s.redact).String() + ", which has changed since"}}
		}
	}
	unwarned := s.extent == AllChanges && !shown.incomparable
	mayDoMore := p.Incomparable != "" && (unwarned || lossesOf(p) > shown.losses)
	if len(differences) == 0 && !mayDoMore {
		return shown.checkData(lossOf(p).data().names(s.redact))
	}
	unconfirmed := &UnconfirmedError{}
	if planned {
		for _, d := range differences {
			unconfirmed.Beyond = append(unconfirmed.Beyond, d.Change.String())
		}
	}
	return unconfirmed
}

// checkData returns an *UnconfirmedError if the plans did not name some of the deleted data, such as a new claim in a Namespace.
func (p shownPlan) checkData(deleted []string) error {
	var beyond []string
	for _, address := range deleted {
		if !slices.Contains(p.data, address) {
			beyond = append(beyond, "destroy "+address)
		}
	}
	if len(beyond) == 0 {
		return nil
	}
	return &UnconfirmedError{Beyond: beyond}
}

func lossesOf(p driver.Proposal) int { return p.Changes.Destroy + p.Changes.Replace }

// An UnconfirmedError stops a driver before its first change, because the user has not seen its plan.
type UnconfirmedError struct {
	// Beyond lists the actions that differ from the Unit's shown plan, such as "destroy aws_instance.web". It is empty if none was shown.
	Beyond []string
}

func (e *UnconfirmedError) Error() string { return e.Reason().String() }

// Reason returns the reason why the Unit waits.
func (e *UnconfirmedError) Reason() reason.List {
	if len(e.Beyond) == 0 {
		return reason.Unconfirmed.List()
	}
	return reason.ExceedsShownPlan.NamingSome(e.Beyond, 3)
}
