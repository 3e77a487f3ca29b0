package history

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/promotionrecord"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A fixture builds the two branches of an environment as commits in memory.
type fixture struct {
	t                 *testing.T
	store             *gitstate.Store
	desired, observed *gitstate.Snapshot
	// steps has the desired commit after each step.
	steps []*gitstate.Snapshot
}

// play returns the fixture after some steps, each of which makes one desired commit.
//
//	a2      publishes and deploys version 2 of the Unit a
//	a2!     publishes it without a deployment
//	a?      lets the Unit wait
//	a-      removes it
//	a2=x    also gives it the value x from a build in another environment
//	a2~x    also gives it the TAG x
//	a2:31   also gives it the files of a commit whose ID begins with 31
//	^a2:31  is a hotfix with that commit, which is unproven
//	a2+b?   does several things at once
//	a1@0    is a rollback to step 0
//
// The Unit t is a test, which depends on a and is declared in its service.
func play(t *testing.T, steps string) *fixture {
	t.Helper()
	store, err := gitstate.Open(t.Context(), gitstate.Options{Dir: t.TempDir(), RemoteURL: t.TempDir()})
	f := &fixture{t: t, store: store}
	f.check(err)
	t.Cleanup(func() { f.check(store.Close()) })
	f.observed, err = store.Committer.EmptyCommit(t.Context(), "Start")
	f.check(err)
	for step := range strings.FieldsSeq(steps) {
		f.step(step)
	}
	return f
}

func (f *fixture) step(step string) {
	message := "Apply"
	step, isHotfix := strings.CutPrefix(step, "^")
	step, target, isRollback := strings.Cut(step, "@")
	if isRollback {
		message = "Rollback dev to " + f.steps[target[0]-'0'].Revision() + "\n\nReason: bad"
	}
	edits := []gitstate.Edit{{Path: resource.BlocksPath, Delete: true}}
	var deployed []string
	for change := range strings.SplitSeq(step, "+") {
		name, version := change[:1], change[1:]
		switch version {
		case "?":
			blocks, err := records.TransitionBlocks{name: "waits"}.Encode()
			f.check(err)
			edits[0] = gitstate.Edit{Path: resource.BlocksPath, Content: blocks}
		case "-":
			edits = append(edits, gitstate.Edit{Path: fileOf(name), Delete: true})
		default:
			version, fails := strings.CutSuffix(version, "!")
			edits = append(edits, f.publish(name, version)...)
			if _, files, _ := strings.Cut(version, ":"); isHotfix {
				edits = append(edits, f.recordHotfix(name, commitOf(files))...)
			}
			if !fails {
				deployed = append(deployed, name)
			}
		}
	}
	f.desired = f.commit(f.desired, message, edits...)
	f.steps = append(f.steps, f.desired)
	for _, name := range deployed {
		f.deploy(name)
	}
}

func fileOf(unit string) string { return resource.UnitsPath + "/" + unit + ".yaml" }

// publish returns the document of a Unit and its reference record.
func (f *fixture) publish(name, version string) []gitstate.Edit {
	more := ""
	if name == "t" {
		more = ", dependsOn: [a]"
	}
	version, image, _ := strings.Cut(version, "=")
	version, files, hasFiles := strings.Cut(version, ":")
	if hasFiles {
		more += fmt.Sprintf(", source: {path: app, revision: '%s', inputHash: 'sha256:%064s', driverVersion: 1}", commitOf(files), files)
	}
	version, tag, _ := strings.Cut(version, "~")
	text := fmt.Appendf(nil, "apiVersion: unit.gitopsctr.io/v1\nkind: Command\nmetadata: {name: %s, uid: d1-%[1]s}\n"+
		"spec: {commands: {apply: run}, inputs: {RELEASE: v%s, IMAGE: i%s, TAG: t%s}%s}\n", name, version, image, tag, more)
	u, err := resource.DecodeUnit(fileOf(name), text)
	f.check(err)
	ref, err := expression.Parse("/inputs/IMAGE", decode(f.t, "{fromReceipt: {environment: build, unit: image, pointer: /outputs/tag}}"))
	f.check(err)
	record, err := references.Record{ref}.Encode(u.Spec)
	f.check(err)
	return []gitstate.Edit{{Path: fileOf(name), Content: text}, {Path: references.Path(name), Content: record}}
}

// commitOf returns the source commit whose ID begins with some digits.
func commitOf(digits string) string { return digits + strings.Repeat("0", 40-len(digits)) }

// recordHotfix returns the records of a promotion that gives a Unit the unproven files of a commit.
func (f *fixture) recordHotfix(name, commit string) []gitstate.Edit {
	p := resource.Promotion{Environment: "dev", DesiredRef: "dev/desired", DesiredRevision: commitOf("d"), ObservedRef: "dev/observed",
		SpecificationRevision: commit}
	last, err := p.Encode(document.YAML)
	f.check(err)
	record := promotionrecord.Record{Selection: resource.PromotionSelection{Hotfix: true},
		Units: map[string]promotionrecord.Unit{name: {Promotion: p, Revision: commit, Unproven: "dev has not run " + commit}}}
	units, err := record.Encode()
	f.check(err)
	return []gitstate.Edit{{Path: resource.PromotionStem + ".yaml", Content: last}, {Path: promotionrecord.Path, Content: units}}
}

func (f *fixture) deploy(name string) {
	receipt := resource.Receipt{
		Subject:  resource.Subject{APIVersion: resource.UnitAPI, Kind: "Command", Name: name, QualifiedName: name},
		UnitBlob: f.desired.BlobID(fileOf(name)), DesiredRevision: f.desired.Revision(),
		Controller: document.NewMap(), Result: decode(f.t, `{applied: {sourceRevision: ""}, outputs: {}}`),
	}
	data, err := receipt.Encode(document.YAML)
	f.check(err)
	f.observed = f.commit(f.observed, "Observe", gitstate.Edit{Path: fileOf(name), Content: data})
}

func (f *fixture) commit(parent *gitstate.Snapshot, message string, edits ...gitstate.Edit) *gitstate.Snapshot {
	tree, err := f.store.Committer.BuildTree(parent, edits)
	f.check(err)
	var parents []string
	if parent != nil {
		parents = []string{parent.Revision()}
	}
	commit, err := f.store.Committer.Commit(f.t.Context(), tree, parents, message)
	f.check(err)
	return commit
}

// historyAt returns the history up to a desired commit, with all Receipts.
func (f *fixture) historyAt(desired *gitstate.Snapshot) *History {
	state, err := observed.Load(observed.PlaneOf("desired", desired), observed.PlaneOf("observed", f.observed), nil)
	f.check(err)
	state.ServiceUnits = resource.ServiceUnits{"a": {"a", "t"}}
	return New(f.store, state, observed.NewCache())
}

func (f *fixture) walk(scope string) *Walk {
	return f.historyAt(f.desired).Walk(f.desired, strings.Fields(scope), nil)
}

// stepOf returns the number of the step that made a desired commit, or -1.
func (f *fixture) stepOf(revision string) int {
	return slices.IndexFunc(f.steps, func(commit *gitstate.Snapshot) bool { return commit.Revision() == revision })
}

func (f *fixture) check(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func decode(t *testing.T, text string) *document.Node {
	t.Helper()
	n, err := document.Decode("test.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return n
}
