package operation

import (
	"context"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A Confirmer previews the actions of operations and asks the user to confirm them.
type Confirmer struct {
	// Prompt asks the user; an error is a refusal. A nil Prompt confirms everything.
	Prompt func(context.Context, report.Preview) error
	// PlanPrompt asks about plans, like Prompt. It is nil unless the user is at a terminal, so that no other run spends time on plans.
	PlanPrompt func(context.Context, report.Preview) error
	// MayPush returns an error if the run cannot publish. It is called before the prompt, to avoid a pointless
	// question.
	MayPush func() error
	Emit    func(report.Event)
}

// Begin starts the confirmation of one run. earlier are the actions that the user has confirmed for a preceding part of the command.
func (c Confirmer) Begin(operation report.Operation, environment string, earlier ...report.PlannedAction) *Confirmation {
	confirmed := map[string]bool{}
	for _, a := range earlier {
		confirmed[a.Key()] = true
	}
	return &Confirmation{confirmer: c, Operation: operation, environment: environment, confirmed: confirmed, begun: len(earlier) > 0}
}

// A Confirmation remembers the actions that were confirmed in one run, so that the user is asked about each only once.
type Confirmation struct {
	// Operation is the name of the command in previews.
	Operation report.Operation

	confirmer   Confirmer
	environment string
	confirmed   map[string]bool
	begun       bool
	// answers counts the questions that the user has confirmed at a terminal. basis is the state that the last one was about, or nil.
	answers int
	basis   *Heads
	// subjects are the Units that the run would change, as Stands was last told.
	subjects []string
}

// Begun reports whether an earlier part of the command was confirmed and done.
func (c *Confirmation) Begun() bool { return c.begun }

// Interactive reports whether Ask may prompt the user.
func (c *Confirmation) Interactive() bool { return c.confirmer.Prompt != nil }

// AsksAboutPlans reports whether AskAboutPlans may be called.
func (c *Confirmation) AsksAboutPlans() bool { return c.confirmer.PlanPrompt != nil }

// Missing returns the actions that are not confirmed yet.
func (c *Confirmation) Missing(acts ...report.PlannedAction) []report.PlannedAction {
	return slices.DeleteFunc(slices.Clone(acts), func(a report.PlannedAction) bool { return c.confirmed[a.Key()] })
}

// Ask previews the actions that are not confirmed yet and asks the user to confirm them. It does not prompt if they
// only release leases of finished runs.
func (c *Confirmation) Ask(ctx context.Context, acts ...report.PlannedAction) error {
	if acts = c.Missing(acts...); len(acts) == 0 {
		return nil
	}
	return c.ask(ctx, c.confirmer.Prompt, nil, acts)
}

// AskAboutPlans previews actions with the plans of their Units, and asks the user to confirm them, even if the actions alone were
// confirmed before. Without actions there is nothing to ask.
func (c *Confirmation) AskAboutPlans(ctx context.Context, plans []report.UnitResult, acts ...report.PlannedAction) error {
	if len(acts) == 0 {
		return nil
	}
	return c.ask(ctx, c.confirmer.PlanPrompt, plans, acts)
}

func (c *Confirmation) ask(ctx context.Context, prompt func(context.Context, report.Preview) error, plans []report.UnitResult,
	acts []report.PlannedAction) error {
	if err := c.confirmer.MayPush(); err != nil {
		return err
	}
	needed := slices.ContainsFunc(acts, func(a report.PlannedAction) bool { return a.Verb != report.WillTakeOver })
	asks := prompt != nil && needed
	preview := report.Preview{Operation: c.Operation, Environment: c.environment, Actions: acts, Further: c.begun, Unasked: !asks}
	for _, plan := range plans {
		preview.Plans = append(preview.Plans, plan.AsPreviewed())
		preview.Stopped = preview.Stopped || plan.Is(report.Unconfirmed)
	}
	c.confirmer.Emit(preview)
	if asks {
		if err := prompt(ctx, preview); err != nil {
			return &RefusedError{Begun: c.begun, Cause: err, Units: c.unitsOf(acts)}
		}
		if c.AsksAboutPlans() { // without a terminal, the prompt has not waited
			c.answers++
		}
	}
	for _, a := range acts {
		c.confirmed[a.Key()] = true
	}
	c.begun = c.begun || needed
	return nil
}

// unitsOf returns the Units that a question about some actions concerns.
func (c *Confirmation) unitsOf(acts []report.PlannedAction) []string {
	units := report.DriverUnits(acts)
	if c.begun {
		return units
	}
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(units, c.subjects))))
}
