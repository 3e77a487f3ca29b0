package desired

import (
	"container/heap"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/graph"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// A run rebuilds its candidate whenever Receipts arrive. To keep that linear, only the Units whose document, evidence, block or
// producers changed are resolved again. The result equals that of a full build.

// rebuild updates Input.Previous. It returns nil if a full build is needed, which also reports any errors.
func rebuild(ctx context.Context, in Input) *Candidate {
	if in.Previous == nil || in.Previous.built == nil || in.Projection != in.Previous.built.Projection {
		return nil
	}
	before := in.Previous.built
	touched, known := in.State.Touched(before.State)
	differences, alsoKnown := observed.Differences(before.State.Desired.Tree, in.State.Desired.Tree)
	if !known || !alsoKnown || before.sharedFiles || !before.sameRequest(&in) {
		return nil
	}
	if len(before.pruned) > 0 {
		return nil // only a whole build marks the Units of a Stack that left its partition
	}
	if before.links == nil {
		before.links = linksOf(before.inputs)
	}
	if before.links.cyclic {
		return nil // the order within a cycle depends on all names
	}
	r := rebuilding{
		builder: &builder{Input: in, candidate: in.Previous.clone(in.State.Desired.Tree), inputs: maps.Clone(before.inputs),
			order: before.order, links: before.links},
		before: before, due: map[string]bool{}, others: map[string]bool{},
	}
	r.Previous, r.Changed = nil, nil
	r.lookup = &observed.Evidence{State: in.State, Candidate: r.producer, Env: in.Environment.ReferenceValue()}
	r.materialize = in.materializeIn(ctx)
	for _, d := range differences {
		if name, ok := tombstoned(d.Path); ok {
			touched = append(touched, name)
		}
	}
	for _, name := range touched {
		if r.inputs[name] != nil {
			r.markDue(name)
		} else {
			r.others[name] = true
		}
		r.markReadersDue(name)
	}
	for _, name := range in.Changed {
		r.markReadersDue(name)
	}
	for _, name := range r.order {
		if before.inputs[name].blocked != "" { // the outcome depends on indirect producers too
			r.markDue(name)
		}
	}
	if !r.resolveDue(ctx) || !r.settleDue() {
		return nil
	}
	for _, d := range differences {
		if isControl(d.Path) || slices.ContainsFunc(rootDirs, func(dir string) bool { return strings.HasPrefix(d.Path, dir) }) {
			if d.After == "" {
				r.candidate.drop(d.Path)
			} else {
				r.candidate.set(d.Path, File{Blob: d.After})
			}
		}
	}
	if !maps.Equal(r.candidate.Blocks, in.Previous.Blocks) {
		r.candidate.drop(resource.BlocksPath)
		if err := r.writeBlocks(); err != nil {
			return nil
		}
	}
	if r.bind() != nil || r.unstable {
		return nil
	}
	for _, d := range differences {
		r.candidate.compareAt(d.Path)
	}
	r.mergeDecisions(in.Previous.Decisions)
	r.candidate.built = r.builder
	return r.candidate
}

func (b *builder) sameRequest(in *Input) bool {
	return b.Project == in.Project && b.Environment == in.Environment && b.Source == in.Source && b.SourceRevision == in.SourceRevision &&
		b.Promotion == in.Promotion && b.Partition == in.Partition && b.FinishesDeletions == in.FinishesDeletions &&
		(b.Assumed == nil) == (in.Assumed == nil) && b.Dry == in.Dry && b.DryPlan == in.DryPlan &&
		len(b.Declarations) == len(in.Declarations) && (len(b.Declarations) == 0 || &b.Declarations[0] == &in.Declarations[0])
}

// clone copies a candidate for changes, to be compared with another current tree.
func (c *Candidate) clone(current observed.Tree) *Candidate {
	return &Candidate{
		Files: maps.Clone(c.Files), Blocks: maps.Clone(c.Blocks), current: current,
		units: maps.Clone(c.units), owned: maps.Clone(c.owned), differs: maps.Clone(c.differs),
	}
}

// tombstoned returns the Unit of a tombstone path. Tombstones affect the Unit's next UID.
func tombstoned(path string) (name string, ok bool) {
	below, ok := strings.CutPrefix(path, resource.TombstonesPath+"/"+resource.UnitAPI+"/")
	if !ok {
		return "", false
	}
	parts := strings.Split(below, "/") // kind, the parts of the name, file
	if len(parts) < 3 {
		return "", false
	}
	return strings.Join(parts[1:len(parts)-1], "/"), true
}

// A rebuilding is a builder that resolves only the affected Units.
type rebuilding struct {
	*builder
	before *builder
	due    map[string]bool // the documents to resolve again
	queue  ranked          // the due documents that are not resolved yet
	others map[string]bool // the touched Units that are not among the documents
}

// markDue removes a Unit from the candidate and queues it.
func (r *rebuilding) markDue(name string) {
	if r.due[name] {
		return
	}
	r.due[name] = true
	r.inputs[name] = &unitInput{doc: r.before.inputs[name].doc, name: name}
	r.forget(name)
	heap.Push(&r.queue, rankedUnit{r.links.rank[name], name})
}

func (r *rebuilding) markReadersDue(name string) {
	for _, reader := range r.links.readers[name] {
		r.markDue(reader)
	}
}

// forget removes a Unit's files and block.
func (r *rebuilding) forget(name string) {
	r.candidate.dropUnit(name)
	delete(r.candidate.Blocks, name)
}

// resolveDue resolves the due documents, producers first. A changed outcome queues the consumers.
func (r *rebuilding) resolveDue(ctx context.Context) bool {
	for len(r.queue) > 0 {
		next, _ := heap.Pop(&r.queue).(rankedUnit)
		in := r.inputs[next.name]
		if r.prepare(ctx, in) != nil || r.resolve(in) != nil {
			return false
		}
		if r.outcomeChanged(in) {
			r.markReadersDue(next.name)
		}
	}
	return true
}

// outcomeChanged reports whether a Unit's outcome changed in a way that its consumers can see.
func (r *rebuilding) outcomeChanged(in *unitInput) bool {
	old, was, now := r.before.inputs[in.name], r.before.candidate.units[in.name], r.candidate.units[in.name]
	if (was == nil) != (now == nil) || was != nil && was.blob != now.blob {
		return true
	}
	return (old.refused != nil) != (in.refused != nil) || (len(old.waits) > 0) != (len(in.waits) > 0) ||
		(len(old.ahead) > 0) != (len(in.ahead) > 0) || (old.blocked != "") != (in.blocked != "")
}

// settleDue settles the due documents and carries the other touched Units.
func (r *rebuilding) settleDue() bool {
	for _, name := range slices.Sorted(maps.Keys(r.due)) {
		if r.settle(r.inputs[name]) != nil {
			return false
		}
	}
	for name := range r.others {
		r.forget(name)
		if r.State.Unit(name) != nil && r.carryOther(name) != nil {
			return false
		}
	}
	return !r.sharedFiles
}

// mergeDecisions replaces the previous decisions by the new ones.
func (r *rebuilding) mergeDecisions(before []Decision) {
	slices.SortFunc(r.decisions, byUnit)
	merged := make([]Decision, 0, len(before)+len(r.decisions))
	fresh := r.decisions
	for _, d := range before {
		if r.due[d.Unit] || r.others[d.Unit] {
			continue
		}
		for len(fresh) > 0 && fresh[0].Unit < d.Unit {
			merged, fresh = append(merged, fresh[0]), fresh[1:]
		}
		merged = append(merged, d)
	}
	merged = append(merged, fresh...)
	r.candidate.Decisions, r.decisions = merged, nil
}

// links index the dependencies between the documents.
type links struct {
	readers map[string][]string // by producer, which need not be a document
	rank    map[string]int      // the topological order, producers first
	cyclic  bool
}

func linksOf(inputs map[string]*unitInput) *links {
	l := &links{readers: map[string][]string{}, rank: map[string]int{}}
	g := &graph.Graph{}
	reads := map[string][]string{}
	for name, in := range inputs {
		if in.doc.Unit != nil {
			reads[name] = readsOf(in.doc.Unit)
		}
		g.Add(name, reads[name]...)
		for _, producer := range reads[name] {
			l.readers[producer] = append(l.readers[producer], name)
		}
	}
	for i, name := range g.Order() {
		l.rank[name] = i
	}
	for name, producers := range reads {
		for _, p := range producers {
			if rank, given := l.rank[p]; given && rank >= l.rank[name] {
				l.cyclic = true
			}
		}
	}
	return l
}

// ranked is a heap of Units by their rank.
type ranked []rankedUnit

type rankedUnit struct {
	rank int
	name string
}

func (q ranked) Len() int           { return len(q) }
func (q ranked) Less(i, j int) bool { return q[i].rank < q[j].rank }
func (q ranked) Swap(i, j int)      { q[i], q[j] = q[j], q[i] }

// Push implements heap.Interface.
func (q *ranked) Push(x any) {
	if u, ok := x.(rankedUnit); ok {
		*q = append(*q, u)
	}
}

// Pop implements heap.Interface.
func (q *ranked) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}
