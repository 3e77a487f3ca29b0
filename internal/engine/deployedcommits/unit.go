package deployedcommits

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/lists"
	"github.com/gitopsctr/gitopsctr/internal/deploy/inputs"
	"github.com/gitopsctr/gitopsctr/internal/deploy/promotion/sourceenv"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/desired"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/references"
)

// A unit is one Unit of one environment, with the parts of it that the window has edited.
type unit struct {
	*window
	tracer *sourceenv.Tracer
	view   *environment.View
	name   string
	parts  []part
	// hasOwnFiles is set if its files follow the source branch.
	hasOwnFiles bool
	// judged has the results of judge. deployments has the versions that since has read, by commit.
	judged      map[version]map[int]verdict
	deployments map[string]version
	versions    map[string]version
}

// A version is a desired document of a Unit. The zero value stands for a Unit that does not exist.
type version struct {
	document *resource.Unit
	// commit is a desired commit with that document, and with the producers of the Artifacts that it has read.
	commit *gitstate.Snapshot
	// revision is the commit of its files, or "".
	revision string
	// lost is set if the version cannot be read.
	lost bool
}

// A verdict is the state of a commit in one version, with the part that it lacks.
type verdict struct {
	state report.ChangeState
	lacks report.ChangePart
}

// A partFinder finds the edited parts of Units.
type partFinder struct {
	*window
	files     *inputs.EditIndex
	documents documentEdits
	tracer    *sourceenv.Tracer
}

// unitsOf returns the Units that an environment has, will have or has had, sorted.
func (f partFinder) unitsOf(ctx context.Context, view *environment.View) (units []*unit, _ error) {
	declared, edits := f.documents.head.of(view.Environment).units, f.documents.edits[view.Environment]
	for _, name := range lists.Union(view.State.Names(), slices.Collect(maps.Keys(declared)), slices.Collect(maps.Keys(edits))) {
		u := &unit{window: f.window, tracer: f.tracer, view: view, name: name, judged: map[version]map[int]verdict{},
			deployments: map[string]version{}, versions: map[string]version{}}
		present := view.State.Unit(name)
		for pointer, edits := range edits[name] {
			if pointer == existence {
				u.parts = append(u.parts, part{kind: report.AddedUnit, edits: edits})
			} else if present != nil || declared[name] != nil {
				u.parts = append(u.parts, part{kind: report.EditedFields, name: pointer, edits: edits})
			}
		}
		own, builders := u.inputsOf(ctx, declared[name])
		u.hasOwnFiles = own != nil
		for _, builder := range append(builders, nil) {
			parts, err := f.filesOf(ctx, cmp.Or(builder, own), builder)
			if err != nil {
				return nil, err
			}
			u.parts = append(u.parts, parts...)
		}
		units = append(units, u)
	}
	return units, nil
}

// filesOf returns the edited files among some inputs, which may be nil.
func (f partFinder) filesOf(ctx context.Context, u, builder *inputs.Unit) (parts []part, _ error) {
	if u == nil {
		return nil, nil
	}
	edited, err := f.files.Of(ctx, *u)
	for file, positions := range edited {
		edits, err := f.editsOf(ctx, file, positions)
		if err != nil {
			return nil, err
		}
		parts = append(parts, part{kind: report.EditedFiles, name: file, builder: builder, edits: edits})
	}
	return parts, err
}

// inputsOf returns the files of the source branch that the Unit runs: its own, and those of its Artifacts. declared is its document, or
// nil. A Unit that is pinned to a commit has none of its own. A preview, which is a partition without documents, has none at all.
func (u *unit) inputsOf(ctx context.Context, declared *resource.AuthoredUnit) (own *inputs.Unit, builders []*inputs.Unit) {
	state := u.view.State
	present := state.Unit(u.name)
	switch {
	case declared != nil:
		if s := declared.Source(); s != nil && s.Revision == "" {
			own = new(inputs.OfAuthored(u.view.Environment, declared).Named(u.name))
		}
	case present == nil || state.Roots.PartitionOf(present) != "":
		return nil, nil
	case present.Source() != nil && state.Roots.SourceRepository(present) == ".":
		own = new(inputs.OfDesired(u.view.Environment, present.Unit))
	}
	if present == nil || len(present.ResolvedInputs().ArtifactProducers())+len(desired.RecordedReads(state, present)) == 0 {
		return own, nil
	}
	built, _ := u.builtFor(ctx, u.desired()) // a builder that is out of reach names no files
	for _, f := range built {
		builders = append(builders, &f.Inputs)
	}
	return own, builders
}

// builtFor returns the files from which the Artifacts of a version were built.
func (u *unit) builtFor(ctx context.Context, v version) ([]sourceenv.Files, error) {
	state, err := u.tracer.At(u.view.Environment, v.commit)
	if err != nil {
		return nil, err
	}
	files, err := u.tracer.FilesRunBy(ctx, state, u.name)
	if endsWithOwn := v.document.Source() != nil && len(files) > 0; endsWithOwn {
		files = files[:len(files)-1]
	}
	return files, err
}

// desired returns the version on the desired branch. A Unit that waits for values counts as having the files that it will get.
func (u *unit) desired() version {
	present := u.view.State.Unit(u.name)
	if present == nil {
		return version{}
	}
	origin, _ := u.view.Origins().Of(u.name) // the Unit's status reports an invalid record
	return version{document: present.Unit, commit: u.view.Desired, revision: cmp.Or(origin.Files, present.SourceRevision())}
}

// versionAt returns the version at a desired commit.
func (u *unit) versionAt(commit *gitstate.Snapshot) version {
	v, known := u.versions[commit.Revision()]
	if known {
		return v
	}
	if document := observed.UnitIn(commit, u.name); document != nil {
		v = version{document: document, commit: commit, revision: document.SourceRevision()}
	}
	u.versions[commit.Revision()] = v
	return v
}

// running returns the version that the Receipt names, or the published one of a Unit that another controller deploys.
func (u *unit) running(ctx context.Context) version {
	present := u.view.State.Unit(u.name)
	if present == nil {
		return version{}
	}
	current := version{document: present.Unit, commit: u.view.Desired, revision: present.SourceRevision()}
	if !present.Reconciles() {
		return current
	}
	receipt, err := u.view.State.Receipt(u.name)
	switch {
	case receipt == nil:
		return version{lost: err != nil}
	case !receipt.Current(present.Blob):
		return u.deployedBy(ctx, receipt.Receipt)
	}
	// The producers of its Artifacts may have newer documents than those that it has read.
	if hold := u.view.Origins().Hold(u.name); hold.RolledBack || slices.ContainsFunc(present.ResolvedInputs().ArtifactProducers(), u.isAheadOf) {
		if commit, err := u.snapshot(ctx, cmp.Or(hold.Target(), receipt.DesiredRevision)); err == nil {
			current.commit = commit
		}
	}
	return current
}

// isAheadOf reports whether a producer may have a document whose Artifacts the Unit has not read.
func (u *unit) isAheadOf(producer string) bool {
	isFrozen := len(u.view.Origins().Freezing([]string{u.name})) > 0 // it then counts as clean
	return isFrozen || slices.ContainsFunc([]string{producer, u.name}, func(name string) bool {
		status, err := u.view.State.Status(name)
		return err != nil || status.Condition != observed.Clean
	})
}

func (u *unit) deployedBy(ctx context.Context, receipt *resource.Receipt) version {
	commit, err := u.snapshot(ctx, receipt.DesiredRevision)
	if err != nil || u.versionAt(commit).document == nil {
		return version{lost: true}
	}
	return u.versionAt(commit)
}

// judge returns the state in a version of each commit that affects the Unit, by position.
func (u *unit) judge(ctx context.Context, v version) map[int]verdict {
	if known := u.judged[v]; known != nil {
		return known
	}
	verdicts := map[int]verdict{}
	for _, p := range u.parts {
		states := slices.Repeat([]report.ChangeState{report.ChangeUnknown}, len(p.edits))
		if has, err := u.has(ctx, v, p); err == nil {
			states = p.states(has)
		}
		for i, e := range p.edits {
			all, state := verdicts[e.at], states[i]
			switch {
			case state == report.ChangeLive && v.document != nil && !v.document.Reconciles():
				state = report.ChangePublished
			case state == report.ChangeWaiting && p.kind == report.AddedUnit && e.after.id == "":
				all.lacks = report.RemovedUnit
			case state == report.ChangeWaiting:
				all.lacks = max(all.lacks, p.kind)
			}
			if state.Outranks(all.state) {
				all.state = state
			}
			verdicts[e.at] = all
		}
	}
	u.judged[v] = verdicts
	return verdicts
}

var errLost = errors.New("the deployed version is out of reach")

// has reports which edits of a part a version has.
func (u *unit) has(ctx context.Context, v version, p part) ([]bool, error) {
	none := make([]bool, len(p.edits))
	switch {
	case v.lost:
		return nil, errLost
	case p.kind == report.AddedUnit:
		return upToLast(p.edits, func(e edit) bool { return e.after.id == kindOf(v) }), nil
	case v.document == nil:
		return none, nil
	case p.kind == report.EditedFields:
		return upToLast(p.edits, func(e edit) bool { return u.hasValue(v, p, e.after) }), nil
	}
	revision := v.revision
	if p.builder != nil {
		built, err := u.builtFor(ctx, v)
		if err != nil {
			return nil, err
		}
		revision = sourceenv.VersionOf(*p.builder, built)
	}
	if revision == "" {
		return none, nil
	}
	return u.hasEdits(ctx, revision, p.name, p.edits)
}

func kindOf(v version) string {
	if v.document == nil {
		return ""
	}
	return v.document.Kind
}

// hasValue reports whether a version has a value in a field.
func (u *unit) hasValue(v version, p part, wanted value) bool {
	if p.name == invalid {
		return wanted.id == ""
	}
	spec := v.document.Spec
	field, _ := spec.At(p.name) // nil if the version lacks it
	switch r := wanted.reference; {
	case r != nil && r.ReadsProducer():
		return references.Read(v.commit, u.name, spec).Has(r)
	case r != nil:
		return field != nil && u.readsPromoted(v, cmp.Or(r.Unit, u.name), r.Name, cmp.Or(r.Pointer, r.At))
	case wanted.id == "" && !field.IsNull(): // a removed field may have a default, but none of the values that it had
		return !slices.ContainsFunc(p.edits, func(e edit) bool { return e.before.id != "" && u.hasValue(v, p, e.before) })
	}
	return idOf(field) == wanted.id
}

func (u *unit) readsPromoted(v version, unit, artifact, pointer string) bool {
	reads := desired.RecordedReads(u.view.State, &observed.Unit{Name: u.name, Unit: v.document})
	return slices.ContainsFunc(reads, func(r desired.PromotedRead) bool {
		return r.Unit == unit && r.Artifact == artifact && r.Pointer == pointer
	})
}

// searchedDeployments limits the commits of a state branch that since reads.
const searchedDeployments = 1000

// since returns the time from which the Unit has run the commit at a position without a break, or zero if that is out of reach.
func (u *unit) since(ctx context.Context, at int) (since time.Time) {
	branch, published := u.view.Observed, false
	if present := u.view.State.Unit(u.name); present != nil && !present.Reconciles() {
		branch, published = u.view.Desired, true
	}
	files := resource.Representations(resource.UnitsPath + "/" + u.name)
	visited := 0
	err := u.store.History.Log(ctx, branch.Revision(), func(c gitstate.LogEntry) (bool, error) {
		if visited++; !slices.ContainsFunc(files, func(file string) bool { return slices.Contains(c.Paths, file) }) {
			return visited < searchedDeployments, nil
		}
		commit, err := u.snapshot(ctx, c.Revision)
		if err != nil || !u.judge(ctx, u.deploymentAt(ctx, commit, published))[at].state.Runs() {
			return false, err
		}
		since = commit.Time().UTC()
		return visited < searchedDeployments, nil
	})
	if err != nil || visited == searchedDeployments {
		return time.Time{}
	}
	return since
}

// deploymentAt returns the version that ran at a commit of the observed branch, or that was published at one of the desired branch.
func (u *unit) deploymentAt(ctx context.Context, commit *gitstate.Snapshot, published bool) version {
	if published {
		return u.versionAt(commit)
	}
	v, known := u.deployments[commit.Revision()]
	if known {
		return v
	}
	if receipt, _ := environment.ReceiptIn(commit, u.name); receipt != nil { // an invalid one counts as none
		v = u.deployedBy(ctx, receipt)
	}
	u.deployments[commit.Revision()] = v
	return v
}
