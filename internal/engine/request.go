package engine

import (
	"github.com/gitopsctr/gitopsctr/internal/base/stepfile"
	"github.com/gitopsctr/gitopsctr/internal/deploy/builder"
	"github.com/gitopsctr/gitopsctr/internal/deploy/publish"
	"github.com/gitopsctr/gitopsctr/internal/deploy/runner"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A Target selects an environment and, optionally, other refs than the configured ones.
type Target = environment.Target

// A Publication is what an operation published on the desired ref, or would have.
type Publication = publish.Publication

// A Forge opens pull requests for publications that need a review.
type Forge = publish.Forge

// An ApplyRequest asks to build the desired state from explicit documents (chapter B).
type ApplyRequest = builder.Request

// A ReconcileRequest asks to run one Unit's driver (chapter D, section 3).
type ReconcileRequest struct {
	Target
	Unit            string
	DesiredRevision string
	Plan            bool
	Reapply         bool
	// AcceptNewResult lets a Reapply record a result that differs from the recorded one of the same desired document.
	AcceptNewResult bool
	// Rebuild builds anew what the Unit builds, and records it whatever it is.
	Rebuild   bool
	ReportDir string
}

// A ConvergeRequest asks to run what is not clean until nothing changes (chapter D, section 8).
type ConvergeRequest struct {
	ApplyRequest
	// Units are the targets, nil for all. Their producers are run with them, unless WithoutDependencies is set.
	Units               []string
	WithoutDependencies bool
	// MaxSteps bounds the number of driver runs; 0 is no bound beyond the rule that a step must not repeat itself.
	MaxSteps     int
	FailOnRepeat bool
	// EqualInputs is what to do about Units whose documents say the same as before; "" runs them.
	EqualInputs runner.EqualInputs
}

// A VerifyRequest asks to compare the world with the desired Units (chapter D, 9.1).
type VerifyRequest struct {
	Target
	Units []string
	// Able leaves out Units whose kind cannot be verified, instead of refusing the whole request for one.
	Able bool
}

// A StatusRequest asks for every Unit's state (chapter H, section 6).
type StatusRequest struct {
	Target
	// Units are those to tell of; nil is all.
	Units           []string
	DesiredRevision string
	Verbose         bool
	// Strict holds every document of both refs against its published JSON Schema too.
	Strict bool
}

// An Outcome is what an operation reports: the run for people, and the facts for outputs.
type Outcome struct {
	Run         report.Run
	Publication Publication
	// Reconciled tells whether something was run or finalized; nil when the operation does not say.
	Reconciled *bool
	// Provenance is what a rollback records, as JSON.
	Provenance []byte
	// Promotion is set by promote, but not by its dry run.
	Promotion *Promotion
	// Revision is the resolved desired revision of prepare.
	Revision string
	// Environments is how many the Project has, where a plan could read it.
	Environments int
}

// Published are the outputs of a workflow's step that tell what was published (chapter B, section 1).
func (o Outcome) Published() []stepfile.Output {
	var out []stepfile.Output
	add := func(name, value string) { out = append(out, stepfile.Output{Name: name, Value: value}) }
	if p := o.Publication; p.Revision != "" {
		add("change_revision", p.Revision)
		add("target_ref", p.TargetRef)
		add("candidate_ref", p.CandidateRef)
		add("change_status", p.Status)
		add("change_url", p.URL)
	}
	if p := o.Promotion; p != nil {
		add("candidate_revision", p.CandidateRevision)
		add("source_desired_revision", p.SourceDesiredRevision)
	}
	return out
}
