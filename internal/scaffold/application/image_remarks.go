package application

import (
	"cmp"
	"fmt"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// remarkOnImages notes the connections that are guesses, and the new images and sources without a connection. For those it adds the
// lines that would connect them.
func (p *proposer) remarkOnImages() {
	if len(p.images) == 0 || len(p.sources) == 0 {
		return
	}
	isRun := map[string]bool{}
	for _, d := range filter(p.drafts, func(d *draft) bool { return d.verdict != redundant }) {
		for _, s := range d.connections() {
			isRun[s.image.dockerfile] = true
		}
	}
	for _, e := range p.environments {
		free := p.freeSlots(e)
		for _, d := range filter(p.drafts, func(d *draft) bool { return d.verdict == accepted && d.Environment == e.Name }) {
			if d.source != nil {
				p.remarkOnConnections(d, e)
			} else if !isRun[d.place] {
				p.notes.Add(noteUnusedImage, d.place)
				p.suggest(noteUnusedImage, d.place, e, likeliest(free, d.Name), d.Name)
			}
		}
	}
}

func (p *proposer) remarkOnConnections(d *draft, e Environment) {
	for _, s := range filter(d.connections(), func(s *slot) bool { return s.guessed }) {
		p.notes.Add(fmt.Sprintf(noteGuessedImage, s.image.dockerfile), d.place+" ("+cmp.Or(s.repository, s.at)+")")
	}
	if len(d.connections()) > 0 {
		return
	}
	p.notes.Add(noteNoImage, d.place)
	if s := likeliest(filter(d.slots, (*slot).mayBeOwn), ""); s != nil {
		p.suggest(noteNoImage, d.place, e, s, cmp.Or(s.image.unit, p.images[0].unit))
	}
}

func (s *slot) mayBeOwn() bool { return s.evidence != noEvidence || !isStock(s.repository) }

// freeSlots returns the slots of an environment's Units that may lack one of the repository's images. In a Unit that exists, these
// include the matches of new images, because init does not edit it.
func (p *proposer) freeSlots(e Environment) []*slot {
	drafts := groupBy(filter(p.drafts, func(d *draft) bool { return d.Environment == e.Name }), func(d *draft) string { return d.place })
	return filter(p.slots[e.Name], func(s *slot) bool {
		if own := drafts[s.source.dir]; own != nil {
			return own[0].verdict == accepted && !s.connected && s.mayBeOwn()
		}
		return s.mayBeOwn() && (!s.connected || drafts[s.image.dockerfile] != nil)
	})
}

// likeliest returns a slot that matches the image of a Unit, or else the first. It returns nil if there is none.
func likeliest(slots []*slot, unit string) *slot {
	if len(slots) == 0 {
		return nil
	}
	return slots[max(0, slices.IndexFunc(slots, func(s *slot) bool { return s.image.unit == unit }))]
}

// suggest adds to the note about a place the lines that give a slot the image of a producer. Other environments need the same lines,
// so only the first one's are shown.
func (p *proposer) suggest(note, place string, e Environment, s *slot, producer string) {
	target := firstTarget(e.Units[producer])
	if s == nil || target == "" || p.suggested[place] {
		return
	}
	u := scaffold.Unit{ImageValues: s.value.references(producer, target)}
	if s.source.form != chartForm {
		u.Manifests = &scaffold.Manifests{Images: []scaffold.ManifestImage{{Name: s.at, Unit: producer, Target: target}}}
	}
	p.suggested[place] = true
	p.suggested[s.source.dir] = true
	heading := fmt.Sprintf("# If %s is the image of %s, merge this into each %s:\n", cmp.Or(s.repository, "the value "+s.at), producer,
		path.Join("units", p.unitOf[s.source.dir]+".yaml"))
	p.notes.AddExample(note, heading+u.ImageFields())
}
