package ledger

import (
	"maps"
	"slices"
)

// A range can give an environment a newer part of a service beside an older one, which a Version cannot describe. So this file has a ledger
// of its own for one service, whose code consists of parts.

// Parts has the last edit of each part of the service.
type Parts map[string]Number

// A Pipeline has the parts that people want in each of some stages. Main is the stage of the merged edits.
type Pipeline struct {
	stages map[string]Parts
	// merges has the edits of each merge, oldest first.
	merges [][]partEdit
}

// Main names the head of the source branch among the stages of a Pipeline.
const Main = "main"

type partEdit struct {
	part     string
	from, to Number
}

// NewPipeline returns a Pipeline in which all stages have the first version of some parts.
func NewPipeline(parts []string, stages ...string) *Pipeline {
	p := &Pipeline{stages: map[string]Parts{}}
	for _, stage := range append(slices.Clip(stages), Main) {
		p.stages[stage] = Parts{}
		for _, part := range parts {
			p.stages[stage][part] = 1
		}
	}
	return p
}

// Parts returns the parts that people want in a stage.
func (p *Pipeline) Parts(stage string) Parts { return maps.Clone(p.stages[stage]) }

// Merges returns the number of merges.
func (p *Pipeline) Merges() int { return len(p.merges) }

// Merge records a merge that edits some parts, and returns their new version.
func (p *Pipeline) Merge(parts ...string) Number {
	next := Number(len(p.merges) + 2)
	var edits []partEdit
	for _, part := range parts {
		edits = append(edits, partEdit{part, p.stages[Main][part], next})
		p.stages[Main][part] = next
	}
	p.merges = append(p.merges, edits)
	return next
}

// Range asks for the merges from the index start to before end, and for nothing else. It reports false, and changes nothing, if one of
// them edits a version that the stage lacks.
func (p *Pipeline) Range(stage string, start, end int) (applies bool) {
	next := p.Parts(stage)
	for _, e := range slices.Concat(p.merges[start:end]...) {
		if next[e.part] < e.from {
			return false
		}
		next[e.part] = max(next[e.part], e.to)
	}
	p.stages[stage] = next
	return true
}

// Release asks for all that another stage has. It reports false, and changes nothing, if that would take back a range.
func (p *Pipeline) Release(stage, from string) (isReady bool) {
	for part, has := range p.stages[stage] {
		if p.stages[from][part] < has {
			return false
		}
	}
	p.stages[stage] = p.Parts(from)
	return true
}
