package changeset

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

const (
	format        = "gitopsctr-reviewed-plan/1"
	maxRecordSize = 64 << 20
)

// A Record is the stored plan of one environment. It is written when a plan is shown for review, and the run that deploys the change
// compares its own plan with it.
type Record struct {
	Format      string          `json:"format"`
	Environment string          `json:"environment"`
	Units       map[string]Unit `json:"units"`
	// Holds lists the IDs of the holds that were in force.
	Holds []string `json:"holds,omitzero"`
	// Promotion is set in the plan of a promotion.
	Promotion *Promotion `json:"promotion,omitempty"`
	// Immediate is set if one command made the plan and went on to deploy it, so that nobody may have read it.
	Immediate bool `json:"immediate,omitempty"`
	// Trial is set if the plan was shown while gitopsctr was not known to deploy the environment.
	Trial bool `json:"trial,omitempty"`
}

// A Promotion pins the commits and the selection of a planned promotion.
type Promotion struct {
	// Source is the environment to promote from. DesiredRevision and ObservedRevision are commits of its branches.
	Source                string `json:"source"`
	DesiredRevision       string `json:"desiredRevision"`
	ObservedRevision      string `json:"observedRevision,omitempty"`
	SpecificationRevision string `json:"specificationRevision"`
	// SourceHead is the head of the source's desired branch when it was planned, or "" if that is DesiredRevision.
	SourceHead string `json:"sourceHead,omitempty"`
	// Base is the target's desired revision when it was planned. It distinguishes a new plan from one that was deployed.
	Base      string                      `json:"base,omitempty"`
	Selection resource.PromotionSelection `json:"selection"`
	// LiftsHolds lists the IDs of the holds that the promotion lifts, because it was planned with --lift-hold.
	LiftsHolds []string `json:"liftsHolds,omitempty"`
	// LeftOut lists the Units of the services that the plan left out.
	LeftOut []string `json:"leftOut,omitempty"`
	// LeftOutReasons explain LeftOut in reports, and decide nothing.
	LeftOutReasons []LeftOutReason `json:"leftOutReasons,omitempty"`
	// ServiceUnits are the declared services that the plan used.
	ServiceUnits resource.ServiceUnits `json:"serviceUnits,omitempty"`
	// Proven is set under promote: proven. Content then has the released Units, and is otherwise empty but not nil.
	Proven  bool               `json:"proven,omitempty"`
	Content map[string]Content `json:"content,omitzero"`
	// Rules is the version of the rules that chose the Content.
	Rules int `json:"rules,omitempty"`
	// Digest is that of the plan's ID. Only the plans of the generated workflow have it.
	Digest string `json:"digest,omitempty"`
}

// A LeftOutReason says why a plan left out a service.
type LeftOutReason struct {
	Service string   `json:"service"`
	Units   []string `json:"units"`
	Reason  string   `json:"reason"`
	// OnHold is set if a hold is the cause. Holds are the IDs of the target's holds that Reason names.
	OnHold bool     `json:"onHold,omitempty"`
	Holds  []string `json:"holds,omitempty"`
}

// Content names the commits from which a promotion takes the files and the documents of a Unit.
type Content struct {
	// Files is "" if the promotion chooses no files for the Unit.
	Files     string `json:"files,omitempty"`
	Documents string `json:"documents"`
}

// A Unit is the stored plan of one Unit.
type Unit struct {
	// Deployed is the blob ID of the desired document that was deployed when the plan was made. It is "" if the Unit had no Receipt.
	Deployed string   `json:"deployed,omitempty"`
	Changes  []Change `json:"changes"`
	// RunningImages identifies the images that ran where the plan of an adoption showed an image that was not built yet.
	RunningImages []string `json:"runningImages,omitempty"`
	// NeedsApproval has the addresses whose changes no review allows, by cause. Only the plan of a promotion has it. It says what that
	// plan's approval code covers, and approves nothing without the code.
	NeedsApproval map[Cause][]string `json:"needsApproval,omitempty"`
}

// A Cause is a reason why a plan needs an approval.
type Cause string

// The causes.
const (
	FailedCheck Cause = "check"
	Takeover    Cause = "takeover"
	Adoption    Cause = "adoption"
	Unreviewed  Cause = "review"
	Loss        Cause = "loss"
	Unproven    Cause = "unproven"
)

// A Change is the stored form of a Resource.
type Change struct {
	Address    string             `json:"address"`
	Action     Action             `json:"action"`
	Order      Order              `json:"order,omitempty"`
	Attributes map[string]Pattern `json:"attributes,omitzero"`
}

// String returns the action and the address for a message. A Command is stored as the update of a Unit, which means that its script runs.
func (c Change) String() string {
	if name, isScript := strings.CutPrefix(c.Address, UnitAddress("Command", "")); isScript && c.Action == Update {
		return "the script of " + name + " will run"
	}
	return string(c.Action) + " " + c.Address
}

// NewRecord returns a record that allows nothing.
func NewRecord(environment string) *Record {
	return &Record{Format: format, Environment: environment, Units: map[string]Unit{}}
}

// Of returns the plan of a Unit, and false if the record has none. A Unit that was renamed since the plan was made is found under one of
// its former names.
func (r *Record) Of(kind, name string, formerNames []string) (Unit, bool) {
	if unit, found := r.Units[name]; found {
		return unit, true
	}
	for _, former := range formerNames {
		if unit, found := r.Units[former]; found {
			return unit.withAddress(UnitAddress(kind, former), UnitAddress(kind, name)), true
		}
	}
	return Unit{}, false
}

// withAddress returns a copy of the plan in which the first change of the address from has the address to.
func (u Unit) withAddress(from, to string) Unit {
	u.Changes = slices.Clone(u.Changes)
	if i := slices.IndexFunc(u.Changes, func(c Change) bool { return c.Address == from }); i >= 0 {
		u.Changes[i].Address = to
	}
	return u
}

// Change returns the stored form of the resource.
func (r Resource) Change(redact Redactor) Change {
	c := Change{Address: redact(r.Address), Action: r.Action, Order: r.Order}
	if r.Action != Destroy && r.Action != Forget {
		c.Attributes = map[string]Pattern{}
	}
	if r.Action == Replace {
		// A replacement that is interrupted after the destroy is planned as a creation next time, so record all attributes of the new object.
		c.store(r.creation().edits(), redact)
	}
	c.store(r.edits(), redact)
	return c
}

// store adds a pattern for each changed attribute, and for the changed items of lists of named objects.
func (c Change) store(changed edits, redact Redactor) {
	for path, e := range changed {
		redacted := redactPath(path, redact)
		if redacted != path {
			// Several attributes may have the same redacted path, so its pattern has to match any value.
			e.after = e.after.Sensitive()
		}
		c.Attributes[redacted] = patternOf(e.after, redact)
		c.store(e.items(path), redact)
	}
}

// redactPath redacts the unescaped keys of a JSON Pointer.
func redactPath(path string, redact Redactor) string {
	keys, _ := document.ParsePointer(path) // diff builds valid pointers
	var b strings.Builder
	for _, key := range keys {
		b.WriteString("/" + document.PointerToken(redact(key)))
	}
	return b.String()
}

// Encode returns the record as a JSON file.
func (r *Record) Encode() ([]byte, error) {
	data, err := json.MarshalIndent(r, "", "  ")
	return append(data, '\n'), err
}

// Decode reads the output of Encode.
func Decode(from io.Reader) (*Record, error) {
	data, err := io.ReadAll(io.LimitReader(from, maxRecordSize+1))
	if err != nil {
		return nil, fmt.Errorf("not a plan record: %w", err)
	}
	if len(data) > maxRecordSize {
		return nil, fmt.Errorf("the plan record is larger than %d MiB; plan fewer Units per record", maxRecordSize>>20)
	}
	var r Record
	if err := json.NewDecoder(bytes.NewReader(data)).Decode(&r); err != nil {
		return nil, fmt.Errorf("not a plan record: %w", err)
	}
	if r.Format != format {
		return nil, fmt.Errorf("not a plan record: the field \"format\" must be %q", format)
	}
	return &r, nil
}

// Pack compresses the record into at most limit bytes of base64, so that it fits into a pull request comment. If necessary it omits the
// Units with the most changes, and returns their names.
func (r *Record) Pack(limit int) (packed string, omitted []string, err error) {
	rest := *r
	rest.Units = maps.Clone(r.Units)
	largestFirst := slices.Sorted(maps.Keys(r.Units))
	slices.SortStableFunc(largestFirst, func(a, b string) int { return len(r.Units[b].Changes) - len(r.Units[a].Changes) })
	dropped := 0
	for {
		packed, err = rest.compress()
		if err != nil {
			return "", nil, err
		}
		if len(packed) <= limit || dropped == len(largestFirst) {
			return packed, largestFirst[:dropped], nil
		}
		// Drop more Units in each round, so that a record with thousands of Units is not compressed thousands of times.
		dropped = min(len(largestFirst), dropped+1+dropped/8)
		for _, name := range largestFirst[:dropped] {
			delete(rest.Units, name)
		}
	}
}

// compress returns the record as JSON, compressed with zlib and encoded in base64.
func (r *Record) compress() (string, error) {
	var b bytes.Buffer
	w := zlib.NewWriter(&b)
	if err := errors.Join(json.NewEncoder(w).Encode(r), w.Close()); err != nil {
		return "", err
	}
	return base64.StdEncoding.EncodeToString(b.Bytes()), nil
}

// Unpack reads the output of Pack.
func Unpack(packed string) (*Record, error) {
	r, err := zlib.NewReader(base64.NewDecoder(base64.StdEncoding, strings.NewReader(packed)))
	if err != nil {
		return nil, fmt.Errorf("not a plan record: %w", err)
	}
	return Decode(r)
}
