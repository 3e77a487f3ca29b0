package action

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/engine/rollback"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// inputs reads the inputs of one operation. Those that it does not use are empty.
type inputs struct {
	*parser
	op Operation
}

func (in inputs) text(name string) string {
	if !used(name, []Operation{in.op}) {
		return ""
	}
	return in.get(name)
}

func (in inputs) flag(name string) bool  { return in.text(name) == "true" }
func (in inputs) number(name string) int { return in.count(name, in.text(name)) }

func (in inputs) request(dir string) Request {
	return Request{Operation: in.op, Environment: cmp.Or(in.text("to-environment"), in.text("environment")),
		Call: in.call(), Settings: in.settings(dir), Reporting: in.reporting()}
}

// call builds the request of the operation.
func (in inputs) call() Call {
	target, units := in.target(), in.units()
	switch in.op {
	case Prepare:
		shards := in.number("shards")
		if shards > maxShards {
			in.fail("shards", fmt.Sprintf("is %d", shards), fmt.Sprintf("a matrix has at most %d jobs", maxShards))
		}
		return &prepareCall{ApplyRequest: engine.ApplyRequest{Target: target, Authored: true}, DesiredRevision: in.text("desired-revision"), Shards: shards}
	case Apply:
		return new(applyCall(in.documents(in.flag("authored"), in.flag("authored"))))
	case Converge:
		// A step deploys its own commit by default. The commit of a pull request's event may be on a desired branch instead.
		files := len(lines(in.text("files"))) > 0
		own := !files && (in.flag("authored") || in.text("authored") == "" && !in.event.isPullRequest())
		return &convergeCall{ApplyRequest: in.documents(own, own || files), Units: units, WithoutDependencies: in.text("with-dependencies") == "false",
			MaxSteps: in.number("max-steps"), FailOnRepeat: in.flag("fail-on-repeat"), EqualInputs: in.equalInputs(in.text("equal-inputs"))}
	case Plan:
		return in.plan(units)
	case Promote:
		return in.promote()
	case Reconcile:
		return &reconcileCall{Target: target, Unit: cmp.Or(units...), DesiredRevision: in.text("desired-revision"), Plan: in.flag("plan"),
			Reapply: in.flag("reapply"), AcceptNewResult: in.flag("accept-new-result"), Rebuild: in.flag("rebuild"),
			Replace: lines(in.text("replace")), ReportDir: in.text("report")}
	case Rollback:
		return &rollbackCall{Target: target, Dry: in.flag("dry"), Selection: rollback.Selection{ToDesiredRevision: in.text("rollback-revision"),
			Reason: in.text("reason"), Units: units, Stacks: in.names("stacks", in.text("stacks"))}}
	case Delete:
		return &deleteCall{Target: target, Kind: in.deleted(in.text("kind")), Name: in.text("name"), UID: in.text("uid"), Dry: in.flag("dry"),
			KeepResources: in.flag("keep-resources"), TornDownByHand: in.flag("torn-down-by-hand"), Cancel: in.flag("cancel")}
	case Verify:
		return &verifyCall{Target: target, Units: units, Able: len(units) == 0}
	case Recover:
		return &recoverCall{Target: target, Units: units, Stopped: in.flag("confirm-stopped"), DealtWith: in.flag("confirm-dealt-with")}
	case LiftHold:
		return &liftHoldCall{Target: target}
	case CheckCandidate:
		return new(checkCandidateCall(in.event.Candidate))
	case Validate:
		return &validateCall{Environment: target.Environment}
	case Status:
		if target.Environment == "" {
			return in.query(string(inspect.EnvironmentFamily))
		}
		return &statusCall{Target: target, Units: units, DesiredRevision: in.text("desired-revision")}
	case Get:
		return in.query(cmp.Or(in.text("kind"), string(observed.UnitFamily)))
	}
	return nil
}

// followUp returns the converge that deploys a rollback or deletion, or nil. It applies no documents, which would undo the change.
func (in inputs) followUp(first Call) Call {
	next := &convergeCall{ApplyRequest: engine.ApplyRequest{Target: in.target()}, EqualInputs: in.equalInputs(in.text("equal-inputs"))}
	if in.flag("dry") || in.text("converge") == "false" {
		return nil
	}
	switch c := first.(type) {
	case *rollbackCall:
		return next
	case *deleteCall:
		if next.WithoutDependencies = true; c.Kind == "" {
			next.Units = []string{c.Name}
		}
		if !c.KeepResources && !c.TornDownByHand && !c.Cancel {
			return next
		}
	}
	return nil
}

func (in inputs) plan(units []string) Call {
	c := &planCall{PlanRequest: engine.PlanRequest{ApplyRequest: in.documents(len(lines(in.text("files"))) == 0, false), Units: units,
		WithoutDependencies: in.text("with-dependencies") == "false", Static: in.flag("documents-only"), ReportDir: in.text("report")}}
	if c.SourceRevision == "" && in.event.Candidate.BaseRef != in.event.DefaultBranch {
		c.PullRequest = in.event.Candidate
	}
	return c
}

func (in inputs) promote() Call {
	d, revision := in.documents(in.flag("authored"), false), cmp.Or(in.text("specification-revision"), in.event.SHA)
	return &promoteCall{From: in.text("from-environment"), To: in.text("to-environment"), SpecificationRevision: revision,
		SourceDesiredRevision: cmp.Or(in.text("source-desired-revision"), d.SourceRevision), ForcedBranch: in.forcedBranch(revision),
		Files: d.Files, Authored: d.Authored, Partition: d.Partition, CandidateRef: d.CandidateRef,
		AllowOlderSource: d.AllowOlderSource, AllowEmpty: d.AllowEmpty, AllowUnpushed: d.AllowUnpushed,
		LiftHold: d.LiftHold, GateCovers: d.GateCovers, RequireProvenSource: in.flag("require-proven-source"), Dry: d.Dry}
}

func (in inputs) query(selector string) Call {
	if err := inspect.CheckSelector(selector); err != nil {
		in.fail("kind", "cannot be used: "+err.Error(), "")
	}
	t := in.target()
	return &getCall{Selector: selector, Name: in.text("name"), Environment: t.Environment, Output: inspect.Table,
		DesiredRef: t.DesiredRef, DesiredRevision: in.text("desired-revision"), ObservedRef: t.ObservedRef}
}

// documents reads the inputs that select documents. With atEvent, the revision defaults to the commit of the event.
func (in inputs) documents(authored, atEvent bool) engine.ApplyRequest {
	revision := in.text("source-revision")
	if atEvent {
		revision = cmp.Or(revision, in.event.SHA)
	}
	return engine.ApplyRequest{Target: in.target(), Files: lines(in.text("files")), Authored: authored, Partition: in.text("partition"),
		SourceRevision: revision, ForcedBranch: in.forcedBranch(revision),
		AllowOlderSource: in.flag("allow-older-source"), AllowEmpty: in.flag("allow-empty"), AllowUnpushed: in.flag("allow-unpushed"),
		LiftHold: in.flag("lift-hold"), GateCovers: in.gateCovers(in.text("gate-covers")), Dry: in.flag("dry")}
}

func (in inputs) target() engine.Target {
	return engine.Target{Environment: in.text("environment"), DesiredRef: in.text("desired-ref"),
		ObservedRef: in.text("observed-ref"), CandidateRef: in.text("candidate-ref")}
}

func (in inputs) units() []string {
	units := in.names("units", in.text("units"))
	if unit := in.text("unit"); unit != "" && !slices.Contains(units, unit) {
		return append([]string{unit}, units...)
	}
	return units
}

func (in inputs) settings(dir string) Settings {
	s := Settings{
		Directory:        in.text("working-directory"),
		Author:           gitstate.Identity{Name: in.text("git-author-name"), Email: in.text("git-author-email")},
		Token:            Secret(in.text("github-token")),
		TemplateToken:    Secret(in.text("template-token")),
		SigningKey:       Secret(in.text("signing-key")),
		Terraform:        in.text("terraform"),
		TerraformVersion: in.text("terraform-version"),
		OpenTofuVersion:  in.text("opentofu-version"),
		MaxParallel:      in.number("max-parallel"),
		LockTimeout:      in.duration("lock-timeout", in.text("lock-timeout")),
		DriverEnv:        slices.Collect(strings.FieldsFuncSeq(in.text("driver-env"), func(r rune) bool { return r == ',' || unicode.IsSpace(r) })),
		BuildImages:      in.flag("build-images"),
		SkipRefresh:      in.text("refresh") != "" && !in.boolean("refresh"),
	}
	if err := driver.CheckAllowed(s.DriverEnv); err != nil {
		in.fail("driver-env", "cannot be used: "+err.Error(), "")
	}
	if !filepath.IsAbs(s.Directory) {
		s.Directory = filepath.Join(dir, s.Directory)
	}
	s.Review, s.PlanAuthor = in.reviewPolicy(s.Directory), in.text("reviewed-plan-author")
	return s
}

func (in inputs) reporting() Reporting {
	r := Reporting{FailOn: in.failOn("fail-on", in.text("fail-on")), CommentMode: in.commentMode(in.text("comment-mode")),
		ReportDir: in.text("report"), PlanOut: in.text("plan-out"), PlanJSON: in.text("plan-json"), DriftIssue: in.flag("drift-issue")}
	unused := func(element, users string) {
		in.fail("fail-on", fmt.Sprintf("has the element %q, which the operation %s does not look at", element, in.op), "it is for "+users)
	}
	scheduled := in.op == Verify && in.get("operation") != string(Verify) // it follows a converge
	if r.FailOn.Destroy && !used("plan-check", []Operation{in.op}) && !scheduled {
		unused("destroy", "plan and the operations that deploy")
	}
	if r.FailOn.Unplanned && in.op != Plan {
		unused("unplanned", "plan")
	}
	return r
}
