package records

import (
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// AttemptPath returns the path of a Unit's attempt record.
func AttemptPath(qualified string) string { return resource.AttemptsPath + "/" + qualified + ".json" }

// An Attempt records the driver runs of a Unit since its last success (docs/spec/records.md). Dirty, Changed and Inventory cover all of
// those runs; the other fields describe the latest, apart from LastChange.
type Attempt struct {
	// UnitBlob is the blob ID of the desired document that the run used, and DesiredRevision a commit that contains it.
	UnitBlob        string           `json:"unitBlob"`
	DesiredRevision string           `json:"desiredRevision"`
	Operation       AttemptOperation `json:"operation"`
	Outcome         AttemptOutcome   `json:"outcome"`
	// Time is when the outcome was recorded.
	Time time.Time `json:"time"`
	// RunURL is the page of the workflow run, "" outside a workflow.
	RunURL string `json:"runUrl"`
	// Step is the driver's last step, and Planned a summary of its plan. Either may be "".
	Step    string `json:"step"`
	Planned string `json:"planned"`
	// Dirty reports that the infrastructure may have changed since the Unit's Receipt was written.
	Dirty bool `json:"dirty"`
	// UnrecordedOutputs reports that outputs which the Receipt does not record may have changed too.
	UnrecordedOutputs bool `json:"unrecordedOutputs"`
	// Changed lists completed changes as "action address". ChangedOmitted counts those that did not fit.
	Changed        []string `json:"changed"`
	ChangedOmitted int64    `json:"changedOmitted"`
	// Inventory identifies the objects that may have been created, sorted. The driver defines the format.
	Inventory []string `json:"inventory"`
	// BlockedPromotion is the digest of the promotion whose deployment was blocked, or "". It stays until a run may make changes.
	BlockedPromotion string `json:"blockedPromotion,omitzero"`
	// Blocked is the last blocked plan of the desired document, or nil.
	Blocked *BlockedPlan `json:"blocked,omitzero"`
	// MaskedOutputs names the outputs that a run of the desired document was refused to record, because they had a masked value.
	MaskedOutputs []string `json:"maskedOutputs,omitzero"`
	// LastChange is the last run that began a change. It is nil if none did, or if an earlier release has recorded that run.
	LastChange *AttemptedChange `json:"lastChange,omitzero"`
}

// An AttemptedChange is a driver run that began a change. Its first fields mean the same as those of an Attempt.
type AttemptedChange struct {
	UnitBlob        string         `json:"unitBlob"`
	DesiredRevision string         `json:"desiredRevision"`
	Outcome         AttemptOutcome `json:"outcome"`
	// Repair reports that this run, and each earlier one that began a change, had the version and the inputs of the Unit's Receipt.
	Repair bool `json:"repair"`
	// Preexisting reports that this run, and each earlier one that began a change and was not undone, has failed only for a fault that it
	// did not cause.
	Preexisting bool `json:"preexisting,omitzero"`
	// Undone reports that the driver has restored the previous release after the failure of this run.
	Undone bool `json:"undone,omitzero"`
	// Producers has a number for each producer, which changes with each of its deployments that changes something.
	Producers Generations `json:"producers"`
	// Versions are those of the run's modules and providers.
	Versions Versions `json:"versions,omitzero"`
}

// A BlockedPlan says what an approval code allows, for a reader who cannot run the plan. It has no values.
type BlockedPlan struct {
	Code string `json:"code"`
	// Changes begin with the losses of data, and then the other losses. Omitted counts the changes that did not fit.
	Changes []BlockedChange `json:"changes"`
	Omitted int64           `json:"omitted"`
	// UnlistedLosses reports that the plan may destroy or replace resources that Changes lacks.
	UnlistedLosses bool `json:"unlistedLosses"`
}

// A BlockedChange is an action of a plan, such as "replace", and the address of its resource.
type BlockedChange struct {
	Action  string `json:"action"`
	Address string `json:"address"`
	// HoldsData marks a loss of data.
	HoldsData bool `json:"holdsData,omitzero"`
}

// An AttemptOperation is the driver call of an Attempt.
type AttemptOperation string

// The operations.
const (
	AttemptApply    AttemptOperation = "apply"
	AttemptTeardown AttemptOperation = "teardown"
)

// An AttemptOutcome is how an Attempt ended.
type AttemptOutcome string

// The outcomes.
const (
	AttemptStarted    AttemptOutcome = "started" // still running, or killed
	AttemptFailed     AttemptOutcome = "failed"
	AttemptCancelled  AttemptOutcome = "cancelled"
	AttemptTimedOut   AttemptOutcome = "timed-out"
	AttemptPartial    AttemptOutcome = "partial"    // the tool skipped part of the Unit
	AttemptOverlapped AttemptOutcome = "overlapped" // another run deployed a different document at the same time
)

// IsFailure reports whether a run has failed or timed out.
func (o AttemptOutcome) IsFailure() bool { return o == AttemptFailed || o == AttemptTimedOut }

// DecodeAttempt reads an attempt record.
func DecodeAttempt(file string, data []byte) (*Attempt, error) {
	a, err := decodeRecord[Attempt](file, data, attemptShape)
	if err != nil {
		return nil, err
	}
	if a.Time.IsZero() {
		return nil, &document.Error{File: file, Pointer: "/time", Message: "is not an RFC 3339 time",
			Fix: "restore the file from the history of the branch"}
	}
	return a, nil
}

// Encode returns the content of the record's file.
func (a *Attempt) Encode() ([]byte, error) {
	record := *a
	record.Time = a.Time.UTC()
	return encodeRecord("UnitAttempt", record)
}

// Invalidates reports whether the Unit's Receipt no longer describes its infrastructure. It is false for a nil Attempt.
func (a *Attempt) Invalidates() bool { return a != nil && a.Dirty }

// HasPreexistingFault reports whether the failures are older than the Unit's changes, so that a rollback would fail in the same way. It is
// false for a nil Attempt.
func (a *Attempt) HasPreexistingFault() bool {
	return a != nil && a.LastChange != nil && a.LastChange.Preexisting
}

// WasUndone reports whether the previous release runs again, because the driver has undone the last change. It is false for a nil Attempt.
func (a *Attempt) WasUndone() bool { return a != nil && a.LastChange != nil && a.LastChange.Undone }

// MayBeAtFault reports whether the runs may have broken what runs now, so that a rollback may repair it. It is false for a nil Attempt.
func (a *Attempt) MayBeAtFault() bool {
	return a.Invalidates() && !a.HasPreexistingFault() && !a.WasUndone()
}

// attemptShape accepts unknown fields and outcomes, so that this release can read the records of later ones.
var attemptShape = shape.Open(shape.Object("", needSchemaOne,
	shape.Required("kind", shape.OneOf("UnitAttempt"), ""),
	shape.Required("unitBlob", shape.Text(resource.ObjectIDRule), ""),
	shape.Required("desiredRevision", shape.Text(resource.ObjectIDRule), ""),
	shape.Required("operation", shape.Text(resource.NonEmptyRule), ""),
	shape.Required("outcome", shape.Text(resource.NonEmptyRule), ""),
	shape.Required("time", shape.AnyText, ""),
	shape.Required("runUrl", shape.AnyText, ""),
	shape.Required("step", shape.AnyText, ""),
	shape.Required("planned", shape.AnyText, ""),
	shape.Required("dirty", shape.AnyFlag, ""),
	shape.Default("unrecordedOutputs", shape.AnyFlag, document.NewBool(false), ""),
	shape.Optional("blockedPromotion", shape.AnyText, ""),
	shape.Optional("blocked", blockedPlanShape, ""),
	shape.Omitted("maskedOutputs", shape.AnyTexts, ""),
	shape.Optional("lastChange", attemptedChangeShape, ""),
	shape.Required("changed", shape.AnyTexts, ""),
	shape.Required("changedOmitted", shape.AnyInteger, ""),
	shape.Required("inventory", shape.AnyTexts, "")))

var attemptedChangeShape = shape.Open(shape.Object("",
	shape.Required("unitBlob", shape.Text(resource.ObjectIDRule), ""),
	shape.Required("desiredRevision", shape.Text(resource.ObjectIDRule), ""),
	shape.Required("outcome", shape.Text(resource.NonEmptyRule), ""),
	shape.Required("repair", shape.AnyFlag, ""),
	shape.Optional("preexisting", shape.AnyFlag, ""),
	shape.Optional("undone", shape.AnyFlag, ""),
	shape.Omitted("versions", versionsShape, ""),
	shape.Required("producers", shape.Table("", nil, shape.AnyInteger), "")))

var blockedPlanShape = shape.Open(shape.Object("",
	shape.Required("code", shape.Text(resource.NonEmptyRule), ""),
	shape.Required("changes", shape.List(blockedChangeShape), ""),
	shape.Required("omitted", shape.AnyInteger, ""),
	shape.Required("unlistedLosses", shape.AnyFlag, "")))

var blockedChangeShape = shape.Open(shape.Object("",
	shape.Required("action", shape.AnyText, ""),
	shape.Required("address", shape.AnyText, ""),
	shape.Optional("holdsData", shape.AnyFlag, "")))
