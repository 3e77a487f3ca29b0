package application

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/scaffold"
)

// remarkOnImages notes the connections that are guesses, and the new images and sources without a connection. For those it adds the
// lines that would connect them.
func (p *proposer) remarkOnImages() {
	if len(p.images) == 0 || len(p.sources) == 0 {
		return
	}
	isRun := map[string]bool{}
	for _, d := range filter(p.drafts, func(d *draft) bool { return d.overlap != redundant }) {
		for _, s := range d.connections() {
			isRun[s.image.dockerfile] = true
		}
	}
	for _, e := range p.environments {
		candidates := groupBy(p.slots[e.Name], func(s *slot) string { return s.image.dockerfile })
		for _, d := range filter(p.drafts, func(d *draft) bool { return d.overlap == accepted && d.Environment == e.Name }) {
			if d.source != nil {
				p.remarkOnConnections(d, e, isRun)
				p.remarkOnRepositories(d, e)
			} else if !isRun[d.place] {
				p.notes.Add(noteUnusedImage, d.place)
				p.suggest(noteUnusedImage, e, candidates[d.place], p.sources[0].form)
			}
		}
	}
}

// remarkOnConnections notes the guesses of a source, or that it has no connection. isRun holds the Dockerfiles that have one. It
// suggests none of those, because an image that lost to a better match is probably a vendor's.
func (p *proposer) remarkOnConnections(d *draft, e Environment, isRun map[string]bool) {
	for _, s := range filter(d.connections(), func(s *slot) bool { return s.guessed }) {
		p.notes.Add(fmt.Sprintf(noteGuessedImage, s.image.dockerfile), d.place+" ("+cmp.Or(s.repository, s.at)+")")
	}
	if len(d.connections()) == 0 {
		p.notes.Add(noteNoImage, d.place)
		p.suggest(noteNoImage, e, filter(d.slots, func(s *slot) bool { return !isRun[s.image.dockerfile] }), d.source.form)
	}
}

// dockerHub matches the host that the name of a repository may omit.
var dockerHub = regexp.MustCompile(`^(?:index\.)?docker\.io/`)

// remarkOnRepositories notes the connections that move an image to another repository. A name without a slash, or with a variable, only
// stands for the repository that a job fills in.
func (p *proposer) remarkOnRepositories(d *draft, e Environment) {
	for _, s := range d.connections() {
		producer := e.Units[s.image.unit]
		if producer == nil || (p.draftOf[producer] != nil && p.draftOf[producer].isPending()) {
			continue
		}
		named := path.Join(s.value.registry, s.repository)
		pushed := producer.Spec.Path("publish", "targets", firstTarget(producer), "repository").Str() // "" for a reference
		isRepository := s.repository != "" && strings.Contains(named, "/") && !hasTemplateSyntax(named) && !isPlaceholder(named)
		if isRepository && pushed != "" && dockerHub.ReplaceAllString(named, "") != dockerHub.ReplaceAllString(pushed, "") {
			p.notes.Add(fmt.Sprintf(noteOtherRepository, s.image.dockerfile, riskOfPushing(pushed)), d.place+" ("+named+")")
		}
	}
}

// riskOfPushing returns the warning for a push to a repository that may not exist yet, or "".
func riskOfPushing(repository string) string {
	host, _, _ := strings.Cut(repository, "/")
	namesRegistry := strings.ContainsAny(host, ".:") || host == "localhost"
	if namesRegistry && !dockerHub.MatchString(repository) {
		return ""
	}
	return noteNewOnDockerHub
}

// suggest adds to a note the lines that connect each of the slots to its match. If none has a match, any names would be a blind
// guess, so it shows the lines for a source of the form with placeholders.
func (p *proposer) suggest(note string, e Environment, slots []*slot, form form) {
	var examples []string
	for _, s := range slots {
		unit := p.unitOf[s.source.dir]
		d := p.draftOf[e.Units[unit]]
		hasUnit := e.Units[unit] != nil && (d == nil || d.overlap == accepted)
		if target := firstTarget(e.Units[s.image.unit]); hasUnit && target != "" {
			examples = append(examples, fmt.Sprintf("# If %s is the image of %s, merge this into each Unit of %s:\n%s",
				cmp.Or(s.repository, "the value "+s.at), s.image.unit, s.source.dir, s.fields(s.image.unit, target)))
		}
	}
	if len(examples) == 0 {
		examples = []string{generalExample(form)}
	}
	for _, example := range examples {
		if !p.suggested[example] {
			p.suggested[example] = true
			p.notes.AddExample(note, example)
		}
	}
}

func generalExample(form form) string {
	s := slot{source: source{form: form}, at: "IMAGE", value: mappingImage([]string{mainImage}, nil)}
	heading := "# Replace UNIT with the image's Unit, and IMAGE with its name in the manifests:\n"
	if form == chartForm {
		heading = "# Replace UNIT with the image's Unit, and use the keys that the chart reads:\n"
	}
	return heading + s.fields("UNIT", "main")
}

// fields renders the part of a spec that gives the slot the image which a Unit publishes as target.
func (s *slot) fields(unit, target string) string {
	if s.source.form == chartForm {
		return scaffold.Unit{ImageValues: s.value.references(unit, target)}.ImageFields()
	}
	images := []scaffold.ManifestImage{{Name: s.at, Unit: unit, Target: target}}
	return scaffold.Unit{Manifests: &scaffold.Manifests{Images: images}}.ImageFields()
}
