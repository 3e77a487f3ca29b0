// Package export writes runs and problems for other programs: as JSON, YAML, SARIF and annotations.
package export

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/remedy"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
)

// WriteJSON writes the run as indented JSON. Later versions may add fields, and raise "schema" if they change or remove one.
// Lists are never null, durations are in milliseconds, and unknown values are "" or 0.
func WriteJSON(w io.Writer, run report.Run) error {
	out := jsonRun{
		Schema:         1,
		Operation:      run.Operation,
		Environment:    run.Environment,
		Result:         run.Result,
		DurationMS:     run.Duration.Milliseconds(),
		SourceRevision: run.SourceRevision,
		Desired:        jsonRef{run.DesiredRef, run.DesiredBefore, run.DesiredRevision},
		Observed:       jsonRef{run.ObservedRef, run.ObservedBefore, run.ObservedRevision},
		DriversRan:     append([]string{}, run.DriversRan...),
		LeftOut:        run.LeftOut,
		Stopped:        run.Stopped,
		Trial:          run.Trial,
		Gated:          run.Gated,
		Lineage:        run.Lineage,
		Units:          make([]jsonUnit, len(run.Units)),
		Leases:         []jsonLease{},
		Problems:       append([]report.Problem{}, report.AllProblems(run)...),
	}
	for _, l := range run.Leases {
		lease := jsonLease{Unit: l.Unit, UID: l.UID, Token: l.Token, Owner: l.Owner, Page: l.Page, Over: l.Over, Ended: l.Ended}
		if !l.Since.IsZero() {
			lease.Since = l.Since.UTC().Format(time.RFC3339)
		}
		out.Leases = append(out.Leases, lease)
	}
	for i, u := range run.Units {
		out.Units[i] = jsonUnitOf(u)
	}
	for _, u := range run.NextPromotion {
		out.NextPromotion = append(out.NextPromotion, jsonUnitOf(u))
	}
	for _, u := range run.AfterLift {
		out.AfterLift = append(out.AfterLift, jsonUnitOf(u))
	}
	if run.Status != nil {
		out.addStatus(*run.Status)
	}
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(out); err != nil {
		return fmt.Errorf("write the run as JSON: %w", err)
	}
	return nil
}

// addStatus adds the fields that the environment and its Units have in the overview. A Unit keeps its own state, reason and details.
func (out *jsonRun) addStatus(status report.EnvironmentStatus) {
	out.Hold = status.Hold
	out.Holds = status.Holds
	out.Undeployed = status.Undeployed
	out.Promotion = status.Promotion
	rows := map[string]report.UnitOverview{}
	for _, row := range status.Units {
		rows[row.Unit] = row
	}
	for i := range out.Units {
		u := &out.Units[i]
		row := rows[u.Unit]
		u.Flags = append([]report.Flag{}, row.Flags...)
		u.Deployed = row.Deployed
		u.LastRun = row.LastRun
	}
}

type jsonRun struct {
	Schema         int                      `json:"schema"`
	Operation      report.Operation         `json:"operation"`
	Environment    string                   `json:"environment"`
	Result         report.Result            `json:"result"`
	DurationMS     int64                    `json:"durationMs"`
	SourceRevision string                   `json:"sourceRevision"`
	Desired        jsonRef                  `json:"desired"`
	Observed       jsonRef                  `json:"observed"`
	DriversRan     []string                 `json:"driversRan"`
	Lineage        *report.Lineage          `json:"lineage,omitempty"`
	Units          []jsonUnit               `json:"units"`
	NextPromotion  []jsonUnit               `json:"nextPromotion,omitempty"`
	LeftOut        []report.LeftOut         `json:"leftOut,omitempty"`
	AfterLift      []jsonUnit               `json:"afterLift,omitempty"`
	Stopped        bool                     `json:"stopped,omitempty"`
	Trial          bool                     `json:"trial,omitempty"`
	Gated          bool                     `json:"gated,omitempty"`
	Hold           string                   `json:"hold,omitempty"`
	Holds          []report.HoldStatus      `json:"holds,omitempty"`
	Undeployed     *report.Undeployed       `json:"undeployed,omitempty"`
	Promotion      *report.PendingPromotion `json:"promotion,omitempty"`
	Leases         []jsonLease              `json:"leases"`
	Problems       []report.Problem         `json:"problems"`
}

type jsonLease struct {
	Unit  string `json:"unit"`
	UID   string `json:"uid"`
	Token string `json:"token"`
	Owner string `json:"owner"`
	Page  string `json:"page"`
	Since string `json:"since"`
	Over  bool   `json:"over"`
	Ended bool   `json:"ended"`
}

type jsonRef struct {
	Ref      string `json:"ref"`
	Before   string `json:"before"`
	Revision string `json:"revision"`
}

type jsonUnit struct {
	Unit           string                `json:"unit"`
	Kind           string                `json:"kind"`
	Outcome        report.Outcome        `json:"outcome"`
	State          report.State          `json:"state"`
	Reason         reason.List           `json:"reason"`
	Action         report.Action         `json:"action"`
	DurationMS     int64                 `json:"durationMs"`
	Changes        driver.Changes        `json:"changes"`
	Plan           string                `json:"plan"`
	Error          string                `json:"error"`
	Receipt        jsonReceipt           `json:"receipt"`
	Position       report.Position       `json:"position"`
	Producers      []string              `json:"producers"`
	LastFailure    *report.FailedAttempt `json:"lastFailure,omitempty"`
	Tool           string                `json:"tool,omitempty"`
	DeleteWith     *remedy.Remedy        `json:"deleteWith,omitempty"`
	NeededApproval string                `json:"neededApproval,omitempty"`
	Template       string                `json:"template,omitempty"`
	Flags          []report.Flag         `json:"flags,omitzero"`
	Deployed       *report.Deployment    `json:"deployed,omitempty"`
	LastRun        string                `json:"lastRun,omitempty"`
	Details        []jsonNote            `json:"details,omitempty"`
	Forecast       *report.Forecast      `json:"foresight,omitempty"`
}

type jsonReceipt struct {
	Path     string `json:"path"`
	Revision string `json:"revision"`
}

func jsonUnitOf(u report.UnitResult) jsonUnit {
	u.Changes.Resources = append([]driver.ResourceChange{}, u.Changes.Resources...)
	if u.Forecast != nil {
		f := *u.Forecast
		f.Awaited = append([]report.Awaited{}, f.Awaited...)
		f.Fallbacks = append([]report.Fallback{}, f.Fallbacks...)
		u.Forecast = &f
	}
	return jsonUnit{
		Unit: u.Unit, Kind: u.Kind, Outcome: u.Outcome.General(), State: u.State, Reason: u.Reason, Action: u.Action,
		DurationMS:     u.Duration.Milliseconds(),
		Changes:        u.Changes,
		Plan:           u.PlanText,
		Error:          u.Err,
		Receipt:        jsonReceipt{u.Receipt, u.ReceiptRevision},
		Position:       u.Position,
		Producers:      append([]string{}, u.Producers...),
		Tool:           u.Tool,
		LastFailure:    u.LastFailure,
		DeleteWith:     u.DeleteWith,
		NeededApproval: u.NeededApproval,
		Template:       u.Template,
		Details:        jsonNotesOf(u.Details),
		Forecast:       u.Forecast,
	}
}

// jsonNote is one line of an explanation: its kind, such as "cause", "commit", "file", "field", and its text.
type jsonNote struct {
	Kind string `json:"kind"`
	Text string `json:"text"`
}

func jsonNotesOf(notes []report.Note) []jsonNote {
	var out []jsonNote
	for _, n := range notes {
		out = append(out, jsonNote{strings.ToLower(n.Word), n.Text})
	}
	return out
}
