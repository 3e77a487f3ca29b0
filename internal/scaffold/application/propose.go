package application

import (
	"cmp"
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/scaffold"
	"github.com/gitopsctr/gitopsctr/internal/scaffold/answerflag"
)

// imageSuffix keeps the name of an image's Unit apart from that of its chart.
const imageSuffix = "-image"

// Propose returns a Unit for each Dockerfile and source in each environment that has none for it. An unusable answer is an
// *answerflag.Error. A problem with a single source is a note.
func (s Survey) Propose() (Proposal, error) {
	p := newProposer(s)
	if len(s.Environments) == 0 {
		return p.withoutEnvironments(), nil
	}
	if err := p.draftAll(); err != nil {
		return Proposal{}, err
	}
	if err := p.markDeployed(); err != nil {
		return Proposal{}, err
	}
	p.remark()
	p.remarkOnImages()
	p.remarkOnBuildArguments()
	p.remarkOnBuildSteps()
	p.remarkOnPublishedCharts()
	return p.proposal(), nil
}

// A proposer is the working state of one call of Propose.
type proposer struct {
	Survey
	// environments are in the order of a release. Their Units include the drafts.
	environments []Environment
	names        environmentNames
	taken        unitNames
	images       []image
	sources      []source
	// sourcesByName groups the sources of one application, which differ by environment.
	sourcesByName map[string][]source
	// existing indexes the Units without the drafts, by environment.
	existing map[string]existingUnits
	// unitOf maps the directory of each source to the name of its Units, which a promotion needs to be the same in all environments.
	unitOf map[string]string
	// stackUnitOf has, for the name under which a Unit is drafted, the Unit of a listed Stack that other environments have in its place.
	stackUnitOf map[string]string
	drafts      []*draft
	// draftOf finds a draft by its document.
	draftOf map[*resource.AuthoredUnit]*draft
	// slots are those of all sources, by environment.
	slots map[string][]*slot
	// suggested holds the examples that a note has already.
	suggested map[string]bool
	notes     scaffold.Notes
}

func newProposer(s Survey) *proposer {
	p := &proposer{Survey: s, environments: inReleaseOrder(s.Environments), taken: unitNames{}, unitOf: map[string]string{}, stackUnitOf: map[string]string{},
		existing: map[string]existingUnits{}, draftOf: map[*resource.AuthoredUnit]*draft{},
		slots: map[string][]*slot{}, suggested: map[string]bool{}}
	for _, e := range p.environments {
		p.names = append(p.names, e.Name)
		p.existing[e.Name] = indexUnits(e.Units)
		for name := range e.Units {
			p.taken[name] = true
		}
	}
	return p
}

// draftAll drafts the Units of all environments, and gives each its verdict. It fails only for an unusable answer.
func (p *proposer) draftAll() error {
	if err := p.Answers.checkScopes(p.Repository.Paths, p.names); err != nil {
		return err
	}
	p.findSources()
	for _, e := range p.environments {
		if err := p.draftImages(e); err != nil {
			return err
		}
		if err := p.draftSources(e); err != nil {
			return err
		}
	}
	p.skipOverlaps()
	return nil
}

func (p *proposer) finder() sourceFinder {
	return sourceFinder{Repository: p.Repository, names: p.names, project: p.Project, notes: &p.notes}
}

// withoutEnvironments only lists the Dockerfiles and sources.
func (p *proposer) withoutEnvironments() (proposal Proposal) {
	var missing []*Flag
	for _, file := range filter(p.Repository.dockerfiles, p.Repository.includesFile) {
		proposal.Pending = append(proposal.Pending, Pending{Source: file})
		missing = append(missing, registryFlag)
	}
	for _, s := range p.finder().sources() {
		proposal.Pending = append(proposal.Pending, Pending{Source: s.dir})
		missing = append(missing, flagsByKind[s.kind()]...)
	}
	proposal.Missing = distinctFlags(missing)
	return proposal
}

// findSources lists the images and sources that need Units, and names those. It leaves out the ones that only Stack documents
// deploy, because a team then adds such a document for the next environment.
func (p *proposer) findSources() {
	for _, file := range filter(p.Repository.dockerfiles, p.Repository.includesFile) {
		unit := p.inAnyEnvironment(func(units existingUnits) string { return units.builders[file] })
		isWanted := unit != "" || p.isAssigned(path.Dir(file))
		if note := p.names.setAside(path.Dir(file)); !isWanted && note != "" {
			p.notes.Add(note, file)
			continue
		}
		name := imageName(file, p.Project)
		if stackUnit := unit; unit == "" || p.isListed(unit) {
			if unit = p.taken.add(name + imageSuffix); stackUnit != "" {
				p.stackUnitOf[unit] = stackUnit
			}
		}
		if resource.StackOf(unit) == "" {
			p.images = append(p.images, image{dockerfile: file, name: name, unit: unit})
		}
	}
	all := p.finder().sources()
	stackUnits := map[string]string{} // by directory
	for _, s := range all {
		stackUnit := p.stackUnitFor(s, all)
		unit := p.inAnyEnvironment(func(units existingUnits) string { return units.deployerOf(s) })
		isOtherEnvironment := s.environment != "" && !slices.Contains(p.names, s.environment)
		switch isWanted := unit != "" || p.isAssigned(s.dir); {
		case resource.StackOf(unit) != "" && !p.isListed(unit):
		case !isWanted && p.names.setAside(s.dir) != "":
			p.notes.Add(p.names.setAside(s.dir), s.dir)
		case !isWanted && s.form == chartForm && p.Repository.belongsToHelmfile(s.dir):
			p.notes.Add(noteHelmfile, s.dir)
		case !isWanted && s.partOf != "":
			p.notes.Add(fmt.Sprintf(noteDependency, s.partOf), s.dir)
		case !isWanted && isOtherEnvironment:
			p.notes.Add(noteOtherEnvironment, s.dir)
		case stackUnit == "":
			p.sources = append(p.sources, s)
			p.unitOf[s.dir] = unit
		case p.isListed(stackUnit):
			p.sources = append(p.sources, s)
			stackUnits[s.dir] = stackUnit
		default:
			p.notes.Add(fmt.Sprintf(noteCopyStack, resource.StackOf(stackUnit)), s.dir)
		}
	}
	p.sourcesByName = groupBy(p.sources, func(s source) string { return s.name })
	p.nameUnits()
	for dir, stackUnit := range stackUnits {
		p.stackUnitOf[p.unitOf[dir]] = stackUnit
	}
}

// inAnyEnvironment returns the first name that find returns, or "".
func (p *proposer) inAnyEnvironment(find func(existingUnits) string) (name string) {
	for _, e := range p.environments {
		name = cmp.Or(name, find(p.existing[e.Name]))
	}
	return name
}

// isAssigned reports whether --environments names exactly this directory, which overrides what its path suggests.
func (p *proposer) isAssigned(dir string) bool {
	return slices.ContainsFunc(answerflag.BroadestFirst(p.Assignments), func(a answerflag.Answer) bool {
		return a.Root != "" && path.Clean(a.Root) == dir
	})
}

// runsIn reports whether a source belongs in an environment.
func (p *proposer) runsIn(s source, e Environment) bool {
	assigned := answerflag.EnvironmentsOf(p.Assignments, s.dir)
	switch {
	case assigned != nil && !slices.Contains(assigned, e.Name):
		return false
	case s.environment != "" && !p.isAssigned(s.dir):
		return s.environment == e.Name
	}
	hasStages := slices.ContainsFunc(p.environments, func(other Environment) bool { return !other.Shared })
	return assigned != nil || !e.Shared || !hasStages
}

// imagesOf returns the images that an environment publishes.
func (p *proposer) imagesOf(e Environment) (images []image) {
	for _, i := range p.images {
		i.unit = cmp.Or(p.existing[e.Name].builders[i.dockerfile], i.unit)
		existing := e.Units[i.unit]
		isNew := existing == nil && p.runsIn(source{dir: path.Dir(i.dockerfile)}, e) && !p.hasStackOf(e, i.unit)
		if isNew || firstTarget(existing) != "" {
			images = append(images, i)
		}
	}
	return images
}

func (p *proposer) draftImages(e Environment) error {
	for _, i := range p.imagesOf(e) {
		if existing := e.Units[i.unit]; existing != nil {
			p.compareExisting(e, i.unit, path.Dir(i.dockerfile))
			continue
		}
		d := &draft{place: i.dockerfile, sourcePath: i.dockerfile}
		if path.Base(i.dockerfile) == defaultDockerfile {
			d.sourcePath = path.Dir(i.dockerfile)
		}
		for _, from := range e.Sources {
			d.producers = append(d.producers, p.draftNamed(from, i.unit)...)
		}
		if err := p.complete(d, e, i.unit, imageKind); err != nil {
			return err
		}
	}
	return nil
}

func (p *proposer) draftSources(e Environment) error {
	sources := filter(p.sources, func(s source) bool { return p.runsIn(s, e) })
	p.slots[e.Name] = p.connectSlots(e, sources)
	slots := groupBy(p.slots[e.Name], func(s *slot) source { return s.source })
	for _, s := range sources {
		if unit := p.existing[e.Name].deployerOf(s); unit != "" {
			p.compareExisting(e, unit, s.dir)
			continue
		}
		if p.hasStackOf(e, p.unitOf[s.dir]) {
			continue
		}
		if s.form == plainForm {
			if found := p.contentsOf(s.dir, e.Name); !found.hasWorkload() {
				p.noteEmptySet(s, e)
				continue
			}
		}
		d := &draft{source: &s, place: s.dir, sourcePath: s.dir, slots: slots[s]}
		for _, c := range d.connections() {
			d.producers = append(d.producers, p.draftNamed(e.Name, c.image.unit)...)
		}
		name := p.unitOf[s.dir]
		if e.Units[name] != nil { // the name is that of another environment's Unit, and means something else here
			name = p.taken.add(name)
		}
		if err := p.complete(d, e, name, s.kind()); err != nil {
			return err
		}
	}
	return nil
}

// contentsOf returns the objects and images of the kustomization or the plain manifests in dir.
func (p *proposer) contentsOf(dir, environment string) contents {
	if k := p.Repository.kustomizationAt(dir); k != nil {
		return k.contents
	}
	return p.Repository.plainSetAt(dir, environment, p.names).contents
}

// complete fits a draft, and adds it to its environment.
func (p *proposer) complete(d *draft, e Environment, name, kind string) (err error) {
	u := scaffold.Unit{Environment: e.Name, Name: name, Kind: kind, SourcePath: d.sourcePath}
	if kind == releaseKind { // the Unit's name may have got a number
		u.ReleaseName = d.source.name
	}
	fitter := Fitter{Repository: p.Repository, Answers: p.Answers, Environments: p.names, Units: e.Units}
	d.Fitted, err = fitter.fit(u, d.imageArguments())
	if _, isAnswer := errors.AsType[*answerflag.Error](err); isAnswer {
		return err
	}
	if err == nil && kind == releaseKind {
		p.separateRelease(d, e)
	}
	if err == nil {
		d.document, err = resource.DecodeAuthoredUnit(name+".yaml", []byte(d.YAML()))
	}
	if err != nil {
		p.notes.Add("gets no Unit, because its document would be invalid: "+err.Error(), d.place)
		return nil
	}
	e.Units[name] = d.document
	p.drafts = append(p.drafts, d)
	p.draftOf[d.document] = d
	return nil
}

// draftNamed returns the draft of a Unit as a list, which is empty if the Unit exists.
func (p *proposer) draftNamed(environment, name string) []*draft {
	for _, e := range p.environments {
		if d := p.draftOf[e.Units[name]]; d != nil && e.Name == environment {
			return []*draft{d}
		}
	}
	return nil
}

func (p *proposer) proposal() (proposal Proposal) {
	var missing []*Flag
	for _, d := range p.drafts {
		switch {
		case d.overlap == clashes:
			proposal.Skipped++
		case d.overlap == redundant:
		case d.isPending():
			pending := Pending{Source: d.place}
			if p.stackUnitOf[d.Name] == "" {
				pending.Command = d.command()
			}
			proposal.Pending = append(proposal.Pending, pending)
			missing = append(missing, d.missing()...)
		case p.awaitsSibling(d):
		default:
			proposal.Units = append(proposal.Units, d.Unit)
			p.countGuard(&proposal, d)
		}
	}
	proposal.Stacks = append(p.existingStacks(), p.newStacks()...)
	proposal.Missing = distinctFlags(missing)
	proposal.Notes = p.notes.Distinct()
	return proposal
}
