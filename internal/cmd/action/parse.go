package action

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/gitopsctr/gitopsctr/internal/cmd/params"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/engine"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/inspect"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Parse makes a Job of a step's inputs and event. get returns an input's value, "" when it is not set; dir is the absolute
// directory that working-directory is relative to. An error is an *InputError; which one comes first when several inputs
// are wrong is the order of chapter F, 8.2.
func Parse(get func(name string) string, event Event, dir string) (Job, error) {
	p := &parser{get: get, event: event}
	for _, name := range []string{"dry", "plan", "reapply"} {
		p.boolean(name)
	}
	for _, in := range params.Inputs {
		if in.Default == "false" || in.Default == "true" || in.Name == "authored" {
			p.boolean(in.Name)
		}
	}
	operations := []Operation{Operation(get("operation"))}
	byEvent := operations[0] == ""
	if byEvent && p.err == nil {
		operations, p.err = event.defaults()
	}
	for _, name := range []string{"plan", "dry"} {
		if p.err == nil && p.boolean(name) && !used(name, operations) {
			p.refuse(name, operations)
		}
	}
	for _, name := range []string{"files", "partition"} {
		if p.err == nil && get(name) != "" && !used(name, operations) {
			p.refuse(name, operations)
		}
	}
	if p.err != nil {
		return Job{}, p.err
	}
	job := Job{Warnings: ignored(get, operations)}
	if job.Idle = event.idle(operations, byEvent, get("source-branch")); job.Idle != "" {
		for _, op := range operations { // a mistake shows on every event, not only on the one that matters
			p.check(op)
			p.fields(op, dir)
		}
		if name := unusedStrict(get, operations); name != "" {
			p.refuse(name, operations)
		}
		return job, p.err
	}
	for _, op := range operations {
		req := p.request(op, byEvent, dir)
		if p.err != nil {
			return Job{Warnings: job.Warnings}, p.err
		}
		job.Requests, job.Warnings = append(job.Requests, req), append(job.Warnings, p.warnings...)
		p.warnings = nil
		switch d := req.Deletion; {
		case req.Dry || p.get("converge") == "false":
		case op == Rollback:
			job.Requests = append(job.Requests, afterRollback(req))
		case op == Delete && !d.KeepResources && !d.TornDownByHand:
			job.Requests = append(job.Requests, afterDeletion(req))
		}
	}
	if name := unusedStrict(get, operations); name != "" {
		p.refuse(name, operations)
		return Job{Warnings: job.Warnings}, p.err
	}
	return job, nil
}

// afterRollback makes true what a rollback published: all of it, as the state that it goes back to was proven as a whole.
func afterRollback(req Request) Request {
	req.Operation, req.Units = Converge, nil
	req.RollbackRevision, req.Reason = "", ""
	return req
}

// afterDeletion tears down what a deletion marked, and applies nothing: the documents may still have it.
func afterDeletion(req Request) Request {
	if req.Deletion.Kind == "" {
		req.Units = []string{req.Deletion.Name}
	}
	req.Operation, req.Deletion, req.WithoutDependencies = Converge, engine.DeleteRequest{}, true
	return req
}

// A parser reads inputs and keeps the first error.
type parser struct {
	get      func(string) string
	event    Event
	err      error
	warnings []string
}

func (p *parser) request(op Operation, byEvent bool, dir string) Request {
	p.check(op)
	if p.err != nil {
		return Request{}
	}
	req := p.fields(op, dir)
	if origin := p.event.Origin(); origin.Stranger != "" {
		p.admit(op, origin)
	}
	switch op {
	case CheckCandidate:
		req.Candidate, req.Static, req.Vouched = p.event.Candidate, "", nil // it reads, and runs nothing
	case Prepare:
		if req.Shards > maxShards {
			p.fail("shards", fmt.Sprintf("is %d", req.Shards), fmt.Sprintf("a matrix has at most %d jobs", maxShards))
		}
		if req.Shards > 0 { // the groups of what a converge of this commit would apply
			req.Authored = true
			p.review(&req)
		}
	case Apply:
		req.Authored = p.boolean("authored")
		if req.Authored {
			req.SourceRevision = cmp.Or(req.SourceRevision, p.event.SHA)
		}
	case Converge:
		// A step brings about what its commit says, not what somebody applied before, unless it is told to apply nothing. The
		// commit of a pull request's event is one of its base, a desired branch when a candidate was merged: that is what counts.
		req.Authored = len(req.Files) == 0 && (p.get("authored") == "true" || p.get("authored") == "" && !p.event.isPullRequest())
		if req.Authored || len(req.Files) > 0 {
			req.SourceRevision = cmp.Or(req.SourceRevision, p.event.SHA)
		}
	case Plan:
		if req.SourceRevision == "" && p.event.Candidate.BaseRef != p.event.DefaultBranch {
			req.Candidate = p.event.Candidate
		}
		req.Authored = len(req.Files) == 0
		p.review(&req)
	case Promote:
		req.Authored = p.boolean("authored")
		req.SourceRevision = cmp.Or(p.get("source-desired-revision"), req.SourceRevision)
		req.SpecificationRevision = cmp.Or(req.SpecificationRevision, p.event.SHA)
		req.RequireProvenSource = p.boolean("require-proven-source")
	case Verify:
		req.FailOn.Drift = req.FailOn.Drift || !byEvent // chapter D, 9.1
	case Delete:
		req.Deletion = engine.DeleteRequest{Kind: p.deleted(p.get("kind")), Name: p.get("name"), UID: p.get("uid"), Dry: req.Dry,
			KeepResources: p.boolean("keep-resources"), TornDownByHand: p.boolean("torn-down-by-hand")}
	case Recover:
		req.Stopped, req.DealtWith = p.boolean("confirm-stopped"), p.boolean("confirm-dealt-with")
	case Status:
		if req.Environment == "" { // a table of all
			req.Operation, req.Selector = Get, string(inspect.EnvironmentFamily)
		}
	case Get:
		req.Selector, req.Name = cmp.Or(p.get("kind"), string(observed.UnitFamily)), p.get("name")
		if err := inspect.CheckSelector(req.Selector); err != nil {
			p.fail("kind", "cannot be used: "+err.Error(), "")
		}
	}
	if revision := cmp.Or(req.SpecificationRevision, req.SourceRevision); p.event.Forced && revision == p.event.SHA {
		req.ForcedBranch = strings.TrimPrefix(p.event.Ref, "refs/heads/")
	}
	return req
}

func (p *parser) fields(op Operation, dir string) Request {
	text := func(name string) string {
		if !used(name, []Operation{op}) {
			return ""
		}
		return p.get(name)
	}
	flag := func(name string) bool { return text(name) == "true" }
	req := Request{
		Operation: op,
		Directory: text("working-directory"),
		Units:     p.names("units", text("units")),
		Stacks:    p.names("stacks", text("stacks")),
		ApplyRequest: engine.ApplyRequest{
			Target: engine.Target{Environment: text("environment"), DesiredRef: text("desired-ref"),
				ObservedRef: text("observed-ref"), CandidateRef: text("candidate-ref")},
			Files: lines(text("files")), SourceRevision: text("source-revision"), Partition: text("partition"),
			AllowOlderSource: text("allow-older-source") != "" && p.boolean("allow-older-source"),
			AllowEmpty:       text("allow-empty") != "" && p.boolean("allow-empty"),
			AllowUnpushed:    text("allow-unpushed") != "" && p.boolean("allow-unpushed"),
			LiftHold:         flag("lift-hold"),
			GateCovers:       p.gateCovers(text("gate-covers")),
			Dry:              flag("dry"),
		},
		FromEnvironment:       text("from-environment"),
		ToEnvironment:         text("to-environment"),
		DesiredRevision:       text("desired-revision"),
		SpecificationRevision: text("specification-revision"),
		RollbackRevision:      text("rollback-revision"),
		Reason:                text("reason"),
		Plan:                  flag("plan"),
		Reapply:               flag("reapply"),
		AcceptNewResult:       flag("accept-new-result"),
		Rebuild:               flag("rebuild"),
		Static:                p.static(op),
		DocumentsOnly:         flag("documents-only"),
		ReportDir:             text("report"),
		Author:                gitstate.Identity{Name: text("git-author-name"), Email: text("git-author-email")},
		Token:                 Secret(text("github-token")),
		TemplateToken:         Secret(text("template-token")),
		SigningKey:            Secret(text("signing-key")),
		WithoutDependencies:   text("with-dependencies") == "false",
		MaxSteps:              p.count("max-steps", text("max-steps")),
		FailOnRepeat:          flag("fail-on-repeat"),
		Terraform:             text("terraform"),
		TerraformVersion:      text("terraform-version"),
		OpenTofuVersion:       text("opentofu-version"),
		MaxParallel:           p.count("max-parallel", text("max-parallel")),
		LockTimeout:           p.duration("lock-timeout", text("lock-timeout")),
		FailOn:                p.failOn("fail-on", text("fail-on")),
		EqualInputs:           p.equalInputs(text("equal-inputs")),
		CommentMode:           p.commentMode(text("comment-mode")),
		PlanJSON:              text("plan-json"),
		Shards:                p.count("shards", text("shards")),
	}
	if op == Status || op == Get || op == Validate {
		req.Static = "" // they run nothing
	} else if req.Static == "" && !p.boolean("allow-unknown-source") && (op != Plan || !p.boolean("allow-fork-plans")) {
		req.Vouched = p.event.Origin().Commits
	}
	for element, set := range map[string]bool{"destroy": req.FailOn.Destroy, "unplanned": req.FailOn.Unplanned} {
		if set && op != Plan {
			p.fail("fail-on", fmt.Sprintf("has the element %q, which the operation %s does not look at", element, op), "it is for plan")
		}
	}
	if list := text("driver-env"); list != "" {
		req.DriverEnv = strings.FieldsFunc(list, func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
	}
	if err := driver.CheckAllowed(req.DriverEnv); err != nil {
		p.fail("driver-env", "cannot be used: "+err.Error(), "")
	}
	req.SkipRefresh = text("refresh") != "" && !p.boolean("refresh")
	for line := range strings.Lines(text("replace")) { // an address may contain commas and spaces
		if address := strings.TrimSpace(line); address != "" {
			req.Replace = append(req.Replace, address)
		}
	}
	if text("build-images") != "" {
		req.BuildImages = p.boolean("build-images")
	}
	if text("drift-issue") != "" {
		req.DriftIssue = p.boolean("drift-issue")
	}
	if unit := text("unit"); unit != "" && !slices.Contains(req.Units, unit) {
		req.Units = append([]string{unit}, req.Units...)
	}
	if !filepath.IsAbs(req.Directory) {
		req.Directory = filepath.Join(dir, req.Directory)
	}
	return req
}

func (p *parser) fail(name, problem, fix string) {
	if p.err == nil {
		p.err = &InputError{name, problem, fix}
	}
}
