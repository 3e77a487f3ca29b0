package content

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	releases "github.com/gitopsctr/gitopsctr/internal/deploy/history"
	"github.com/gitopsctr/gitopsctr/internal/git/gitstate"
	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/holds"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
	"github.com/gitopsctr/gitopsctr/internal/state/selection"
)

// With one Stack per customer, the source has no Unit of the same name, but several that are equally close. The first is the
// counterpart and supplies the content. The others are voters: each can veto that content.

// A Veto says that a Unit of the source has failed with some content, or was rolled back from it.
type Veto struct {
	// Unit is the Unit of the source. Rollback is nil if it failed.
	Unit     string
	Rollback *holds.Rollback
	// Receiver is the Unit of the target that would get the content.
	Receiver string
}

// Obstacle returns the veto as the reason why a service cannot be promoted from an environment.
func (v Veto) Obstacle(from string) selection.Obstacle {
	obstacle := selection.Obstacle{Cause: selection.NotPassed,
		Because: report.Explain("`%s` failed in `%s` with the release that `%s` would get", v.Unit, from, v.Receiver)}
	if v.Rollback != nil {
		obstacle.Cause = selection.HeldUpstream
		obstacle.Because = report.Explain("`%s` has rolled back `%s` from the release that `%s` would get", from, v.Unit, v.Receiver).
			Quoting(v.Rollback.Reason)
	}
	obstacle.Because = obstacle.Because.Advising("promote again once `%s` runs it successfully, or `%s` runs a fix", v.Unit, from)
	return obstacle
}

// findVetoes sets Release.Vetoes.
func (r *release) findVetoes(ctx context.Context) error {
	r.result.Vetoes = map[string]Veto{}
	if r.IgnoresVetoes {
		return nil
	}
	p := &poll{comparer: r.comparer, results: map[string]Veto{}}
	for _, name := range r.result.Names() {
		veto, err := r.vetoOf(ctx, p, r.units[name])
		if err != nil {
			return err
		}
		if veto.Unit != "" {
			r.result.Vetoes[name] = veto
		}
	}
	return nil
}

// vetoOf returns a veto against the new content of a released Unit, or the zero value. The readers of its Artifacts get that content too,
// whether they are released or not.
func (r *release) vetoOf(ctx context.Context, p *poll, u *unit) (Veto, error) {
	if u.FixedSource && !u.needsProof {
		return Veto{}, nil
	}
	receivers := []*unit{u}
	if slices.Contains(r.changing, u.Name()) {
		for _, name := range r.Target.State.Consumers(u.formerName()) {
			reader := r.units[name]
			if reader != nil && slices.Contains(selection.Authored(reader.Unit).Artifacts, u.Name()) {
				receivers = append(receivers, reader)
			}
		}
	}
	for _, receiver := range receivers {
		veto, err := p.ask(ctx, receiver, r.counterpartOf(receiver))
		if err != nil {
			return Veto{}, err
		}
		if veto.Unit == "" {
			continue
		}
		if u.current == nil {
			return veto, nil
		}
		if isNew, err := r.getsNewContent(ctx, u); isNew || err != nil {
			return veto, err
		}
	}
	return Veto{}, nil
}

// counterpartOf returns the counterpart of a Unit that need not be selected, or nil.
func (d *draft) counterpartOf(u *unit) *observed.Unit {
	if u.counterpart != nil || u.current == nil {
		return u.counterpart
	}
	return d.deployed(d.counterpartName(u.current))
}

// A poll asks the voters. It reads the source as it is now, because a failure or a rollback may follow the state that is promoted.
type poll struct {
	*comparer
	// results caches ask, because all tenants of the target have the same voters.
	results map[string]Veto
	// These are set by readPresent. rollbacks reads the recent ones on first use.
	now       *observed.State
	head      *gitstate.Snapshot
	past      *releases.History
	rollbacks func() ([]holds.Rollback, error)
}

// A ballot is the content that a counterpart supplies.
type ballot struct {
	counterpart *observed.Unit
	// receiver finds the voters.
	receiver observed.CounterpartKey
	// fields are the pointers into its spec that the target reads with fromPromotion.
	fields []string
}

// ask returns the first veto against the content that a Unit takes from its counterpart, or the zero value.
func (p *poll) ask(ctx context.Context, u *unit, counterpart *observed.Unit) (_ Veto, err error) {
	if counterpart == nil || counterpart.Name == u.Name() {
		return Veto{}, nil
	}
	b := ballot{counterpart: counterpart, receiver: observed.CounterpartKeyOf(u.Name(), u.Unit.Kind, u.Unit.Spec)}
	for _, read := range u.PromotedReads(func(string) bool { return true }) {
		if read.Unit == counterpart.Name && read.Artifact == "" {
			b.fields = append(b.fields, read.Pointer)
		}
	}
	key := counterpart.Name + " " + resource.AppliedPath(u.Unit.Spec) + " " + strings.Join(b.fields, " ")
	veto, known := p.results[key]
	if !known {
		veto, err = p.count(ctx, b)
		p.results[key] = veto
	}
	veto.Receiver = u.Name()
	return veto, err
}

func (p *poll) count(ctx context.Context, b ballot) (Veto, error) {
	for _, voter := range p.finder.Counterparts(p.source, b.receiver) {
		if voter.Name == b.counterpart.Name {
			continue
		}
		if veto, err := p.vote(ctx, b, voter); veto.Unit != "" || err != nil {
			return veto, err
		}
	}
	return Veto{}, nil
}

// vote returns the veto of one voter, or the zero value. voter is its document in the promoted state.
func (p *poll) vote(ctx context.Context, b ballot, voter *observed.Unit) (Veto, error) {
	if err := p.readPresent(ctx); err != nil {
		return Veto{}, err
	}
	if now := p.now.Unit(voter.Name); now == nil || now.Metadata.Deletion != nil {
		return Veto{}, nil
	}
	hasIt, err := p.hasContent(ctx, b, p.head, voter.Name)
	if err != nil {
		return Veto{}, err
	}
	status, err := p.now.Status(voter.Name)
	if err != nil {
		return Veto{}, err
	}
	switch {
	case hasIt && releases.CleanOrPublished.Accepts(status): // that outweighs an earlier rollback or failure
		return p.firstFailed(ctx, common(p.past.Graph().Deployment([]string{voter.Name}), p.stackOf(voter.Name)))
	case hasIt:
		if veto, err := p.firstFailed(ctx, []string{voter.Name}); veto.Unit != "" || err != nil {
			return veto, err
		}
	}
	if rollback, err := p.rolledBackFrom(ctx, b, voter.Name); rollback != nil || err != nil {
		return Veto{Unit: voter.Name, Rollback: rollback}, err
	}
	if hadIt, err := p.hasContent(ctx, b, p.Source.Desired, voter.Name); !hadIt || err != nil {
		return Veto{}, err
	}
	if failed, err := p.past.Failed(ctx, voter); !failed || err != nil {
		return Veto{}, err
	}
	return Veto{Unit: voter.Name}, nil
}

// readPresent reads the heads of the source, unless the promotion has just done so.
func (p *poll) readPresent(ctx context.Context) (err error) {
	if p.now != nil {
		return nil
	}
	present := p.Source
	if present.Head != present.Desired.Revision() {
		if present, err = p.promotions.Pin(ctx, p.From, ""); err != nil {
			return err
		}
	}
	if p.now, err = present.State(); err != nil {
		return err
	}
	p.head, p.past = present.Desired, releases.New(p.reader.Store, p.now, observed.NewCache())
	p.rollbacks = sync.OnceValues(func() ([]holds.Rollback, error) { return releases.RecentRollbacks(ctx, p.reader.Store, p.head) })
	return nil
}

// stackOf returns the present Units of a Unit's Stack, sorted, or nil for a direct Unit.
func (p *poll) stackOf(unit string) []string {
	if stack := resource.StackOf(unit); stack != "" {
		return p.now.Members(stack)
	}
	return nil
}

// firstFailed returns the veto of the first of some Units whose present document has failed, or the zero value.
func (p *poll) firstFailed(ctx context.Context, units []string) (Veto, error) {
	for _, name := range units {
		if failed, err := p.past.Failed(ctx, p.now.Unit(name)); failed || err != nil {
			return Veto{Unit: name}, err
		}
	}
	return Veto{}, nil
}

// rolledBackFrom returns the newest rollback that took the content away from a voter, or nil.
func (p *poll) rolledBackFrom(ctx context.Context, b ballot, voter string) (*holds.Rollback, error) {
	rollbacks, err := p.rollbacks()
	if err != nil {
		return nil, err
	}
	for _, rollback := range rollbacks {
		if !slices.Contains(rollback.Units, voter) {
			continue
		}
		had, err := p.hasContent(ctx, b, rollback.Before, voter)
		if err != nil {
			return nil, err
		}
		if !had {
			continue
		}
		if kept, err := p.hasContent(ctx, b, rollback.Commit, voter); !kept || err != nil {
			return &rollback, err
		}
	}
	return nil, nil
}

// hasContent reports whether a voter has the counterpart's files, builds, promoted fields and template text at a desired commit.
func (p *poll) hasContent(ctx context.Context, b ballot, commit *gitstate.Snapshot, voter string) (bool, error) {
	at, err := p.tracer.At(p.From.Environment, commit)
	if err != nil {
		return false, err
	}
	u := at.State.Unit(voter)
	if u == nil {
		return false, nil
	}
	differs := func(field string) bool {
		supplied, _ := b.counterpart.Spec.At(field) // either may lack the field
		own, _ := u.Spec.At(field)
		return !document.Equal(supplied, own)
	}
	if slices.ContainsFunc(b.fields, differs) {
		return false, nil
	}
	files, err := p.tracer.FilesRunBy(ctx, at, voter)
	if err != nil {
		return false, err
	}
	if same, err := p.sourceRuns(ctx, files, b.counterpart.Name); !same || err != nil {
		return false, err
	}
	supplied, err := p.textOf(ctx, p.source, b.counterpart.Name)
	if supplied == nil || err != nil {
		return err == nil, err
	}
	own, err := p.textOf(ctx, at.State, voter)
	sharesTemplate := own != nil && own.Name == supplied.Name
	return !sharesTemplate || sameWith(at.State, p.From.Configuration, voter, own, supplied), err
}
