package report

import (
	"fmt"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
)

// ReviewStep is the step of an attempt whose plan was blocked.
const ReviewStep = "plan review"

// A FailedAttempt describes the last unsuccessful driver run of a Unit. Its fields are those of records.Attempt.
type FailedAttempt struct {
	Operation      records.AttemptOperation `json:"operation"`
	Outcome        records.AttemptOutcome   `json:"outcome"`
	Time           time.Time                `json:"time"`
	RunURL         string                   `json:"runUrl"`
	Step           string                   `json:"step"`
	Planned        string                   `json:"planned"`
	Dirty          bool                     `json:"dirty"`
	Changed        []string                 `json:"changed"`
	ChangedOmitted int64                    `json:"changedOmitted"`
	// Undone is that of the attempt's last change.
	Undone bool `json:"undone,omitzero"`
}

// FailedAttemptOf returns the FailedAttempt for an attempt record, or nil without one.
func FailedAttemptOf(a *records.Attempt) *FailedAttempt {
	if a == nil {
		return nil
	}
	return &FailedAttempt{Operation: a.Operation, Outcome: a.Outcome, Time: a.Time.UTC().Truncate(time.Second), RunURL: a.RunURL,
		Step: a.Step, Planned: a.Planned, Dirty: a.Dirty, Changed: append([]string{}, a.Changed...), ChangedOmitted: a.ChangedOmitted,
		Undone: a.WasUndone()}
}

// WasUndone reports whether the Unit's previous release runs again, because its driver has undone a failed deployment.
func (u UnitResult) WasUndone() bool { return u.LastFailure != nil && u.LastFailure.Undone }

// Headline describes how, when and where the run ended.
func (f *FailedAttempt) Headline() string {
	verb, remark := f.Ending()
	text := fmt.Sprintf("%s %s at %s", f.Operation, verb, f.Time.Format(time.RFC3339))
	if f.Step != "" {
		text += " (step: " + f.Step + ")"
	}
	return text + remark
}

// Ending returns the verb that says how the run ended, and a remark for the end of its sentence, which may be "".
func (f *FailedAttempt) Ending() (verb, remark string) {
	verb = string(f.Outcome)
	switch f.Outcome {
	case records.AttemptStarted:
		remark = "; it is still running or was killed"
	case records.AttemptFailed:
		if f.Step == ReviewStep {
			verb = "was blocked"
		}
	case records.AttemptCancelled:
		verb = "was cancelled"
	case records.AttemptTimedOut:
		verb = "timed out"
	case records.AttemptPartial:
		verb = "skipped part of the Unit"
	case records.AttemptOverlapped:
		verb = "overlapped with another run"
	}
	return verb, remark
}

// shownChanges limits the changes that Impact lists.
const shownChanges = 10

// Impact lists the changes since the Unit last succeeded.
func (f *FailedAttempt) Impact() string {
	if !f.Dirty {
		return "nothing"
	}
	if f.Undone {
		return "the previous release runs again, but a migration is not undone"
	}
	text := "unknown"
	if shown := f.Changed[:min(len(f.Changed), shownChanges)]; len(shown) > 0 {
		text = strings.Join(shown, ", ")
		if more := int64(len(f.Changed)-len(shown)) + f.ChangedOmitted; more > 0 {
			text += fmt.Sprintf(" and %d more", more)
		}
	}
	if f.Planned != "" {
		text += " (planned: " + f.Planned + ")"
	}
	return text
}

// Notes returns the lines that status prints below the Unit; none for a nil FailedAttempt.
func (f *FailedAttempt) Notes() []Note {
	if f == nil {
		return nil
	}
	notes := []Note{{Word: "ATTEMPT", Text: f.Headline()}, {Word: "CHANGED", Text: f.Impact()}}
	if f.RunURL != "" {
		notes = append(notes, Note{Word: "RUN", Text: f.RunURL})
	}
	return notes
}

// Masked returns a copy without the secrets that became known after the record was written.
func (f *FailedAttempt) Masked(hide func(string) string) *FailedAttempt {
	if f == nil {
		return nil
	}
	out := *f
	out.Step = hide(f.Step)
	out.Planned = hide(f.Planned)
	out.RunURL = hide(f.RunURL)
	out.Changed = masked(f.Changed, hide, maskedText)
	return &out
}
