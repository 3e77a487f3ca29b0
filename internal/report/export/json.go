// Package export writes runs and problems for other programs: as JSON, YAML, SARIF and annotations.
package export

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/report"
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
		Lineage:        jsonLineageOf(run.Lineage),
		Units:          make([]jsonUnit, len(run.Units)),
		Leases:         []jsonLease{},
		Problems:       []jsonProblem{},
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
	for _, p := range report.AllProblems(run) {
		out.Problems = append(out.Problems, jsonProblem{p.Severity, p.Unit, jsonPosition(p.Position), p.Message, p.Fix})
	}
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(out); err != nil {
		return fmt.Errorf("write the run as JSON: %w", err)
	}
	return nil
}

type jsonRun struct {
	Schema         int           `json:"schema"`
	Operation      string        `json:"operation"`
	Environment    string        `json:"environment"`
	Result         report.Result `json:"result"`
	DurationMS     int64         `json:"durationMs"`
	SourceRevision string        `json:"sourceRevision"`
	Desired        jsonRef       `json:"desired"`
	Observed       jsonRef       `json:"observed"`
	DriversRan     []string      `json:"driversRan"`
	Lineage        *jsonLineage  `json:"lineage,omitempty"`
	Units          []jsonUnit    `json:"units"`
	Leases         []jsonLease   `json:"leases"`
	Problems       []jsonProblem `json:"problems"`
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
	Unit        string          `json:"unit"`
	Kind        string          `json:"kind"`
	Outcome     report.Outcome  `json:"outcome"`
	State       report.State    `json:"state"`
	Reason      string          `json:"reason"`
	Action      report.Action   `json:"action"`
	DurationMS  int64           `json:"durationMs"`
	Changes     jsonChanges     `json:"changes"`
	Plan        string          `json:"plan"`
	Error       string          `json:"error"`
	Receipt     jsonReceipt     `json:"receipt"`
	Position    jsonPosition    `json:"position"`
	Producers   []string        `json:"producers"`
	LastFailure *report.Failure `json:"lastFailure,omitempty"`
	Tool        string          `json:"tool,omitempty"`
	DeleteWith  string          `json:"deleteWith,omitempty"`
	Template    string          `json:"template,omitempty"`
	Details     []jsonNote      `json:"details,omitempty"`
	Forecast    *jsonForecast   `json:"foresight,omitempty"`
}

type jsonChanges struct {
	Create      int            `json:"create"`
	Update      int            `json:"update"`
	Replace     int            `json:"replace"`
	Destroy     int            `json:"destroy"`
	Forget      int            `json:"forget"`
	Move        int            `json:"move"`
	Import      int            `json:"import"`
	Outputs     int            `json:"outputs"`
	Resources   []jsonResource `json:"resources"`
	OutputNames []string       `json:"outputNames,omitempty"`
	External    []jsonResource `json:"external,omitempty"`
	Unrefreshed bool           `json:"unrefreshed,omitempty"`
}

type jsonResource struct {
	Address  string `json:"address"`
	Action   string `json:"action"`
	ForcedBy string `json:"forcedBy,omitempty"`
}

type jsonReceipt struct {
	Path     string `json:"path"`
	Revision string `json:"revision"`
}

type jsonPosition struct {
	File    string `json:"file"`
	Line    int    `json:"line"`
	Column  int    `json:"column"`
	Pointer string `json:"pointer"`
}

type jsonProblem struct {
	Severity report.Severity `json:"severity"`
	Unit     string          `json:"unit"`
	Position jsonPosition    `json:"position"`
	Message  string          `json:"message"`
	Fix      string          `json:"fix"`
}

func jsonChangesOf(c driver.Changes) jsonChanges {
	return jsonChanges{c.Create, c.Update, c.Replace, c.Destroy, c.Forget, c.Move, c.Import, c.Outputs,
		jsonResourcesOf(c.Resources), c.OutputNames, jsonResourcesOf(c.External), c.Unrefreshed}
}

func jsonResourcesOf(changes []driver.ResourceChange) []jsonResource {
	resources := make([]jsonResource, len(changes))
	for i, r := range changes {
		resources[i] = jsonResource(r)
	}
	return resources
}

func jsonUnitOf(u report.UnitResult) jsonUnit {
	return jsonUnit{
		Unit: u.Unit, Kind: u.Kind, Outcome: u.Outcome, State: u.State, Reason: u.Reason, Action: u.Action,
		DurationMS:  u.Duration.Milliseconds(),
		Changes:     jsonChangesOf(u.Changes),
		Plan:        u.PlanText,
		Error:       u.Err,
		Receipt:     jsonReceipt{u.Receipt, u.ReceiptRevision},
		Position:    jsonPosition(u.Position),
		Producers:   append([]string{}, u.Producers...),
		Tool:        u.Tool,
		LastFailure: u.LastFailure,
		DeleteWith:  u.DeleteWith,
		Template:    u.Template,
		Details:     jsonNotesOf(u.Details),
		Forecast:    jsonForecastOf(u.Forecast),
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

type jsonLineage struct {
	Source                string `json:"source"`
	SourceRevision        string `json:"sourceRevision"`
	SpecificationRevision string `json:"specificationRevision"`
	SourceHead            string `json:"sourceHead"`
	Behind                int    `json:"behind"`
	AtLeast               bool   `json:"atLeast"`
}

func jsonLineageOf(l *report.Lineage) *jsonLineage {
	if l == nil {
		return nil
	}
	return &jsonLineage{l.Source, l.SourceRevision, l.SpecificationRevision, l.SourceHead, l.Behind, l.AtLeast}
}
