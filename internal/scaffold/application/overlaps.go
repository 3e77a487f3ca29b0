package application

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// A footprint holds the objects that a Unit deploys to a cluster, as far as its files show them.
type footprint struct {
	environment, dir, kubeContext string
	// objects have their final namespaces. Those that Units may share are left out.
	objects []object
	// images are the Units whose Artifacts it reads.
	images []string
	form   form
	// draft is nil for a Unit that exists.
	draft *draft
}

// footprintOf returns a footprint without objects if the Unit's cluster is unknown.
func (p *proposer) footprintOf(environment string, u *resource.AuthoredUnit) footprint {
	f := footprint{environment: environment, dir: sourcePathOf(u), kubeContext: settingOf(u, contextFlag), images: artifactProducers(u.Spec)}
	f.form = map[string]form{"kustomize": overlayForm, "plain": plainForm}[u.Spec.Path("materialize", "type").Str()]
	var objects []object
	switch release := u.Spec.Get("releaseName").Str(); {
	case f.kubeContext == "":
	case release != "": // most charts name their Deployment after the release
		objects = []object{{kind: "Deployment", name: release}}
	case f.dir != "":
		objects = p.contentsOf(f.dir, environment).objects
	}
	for _, o := range objects {
		if o.isNamespaced() {
			o.namespace = cmp.Or(o.namespace, settingOf(u, namespaceFlag))
		}
		if !o.isShared() {
			f.objects = append(f.objects, o)
		}
	}
	return f
}

// isPending reports whether the footprint has a placeholder for its cluster or namespace.
func (f footprint) isPending() bool { return f.draft != nil && len(f.draft.missing()) > 0 }

// common returns the objects that both footprints are known to have.
func (f footprint) common(other footprint) []object {
	if f.kubeContext != other.kubeContext || f.isPending() || other.isPending() {
		return nil
	}
	inOther := setOf(other.objects)
	return filter(f.objects, func(o object) bool { return inOther[o] })
}

// footprints is a list with the positions at which each object and each image occurs.
type footprints struct {
	all      []footprint
	byObject map[object][]int
	byImage  map[string][]int
}

func (list *footprints) add(f footprint) {
	for _, o := range f.objects {
		list.byObject[o] = append(list.byObject[o], len(list.all))
	}
	for _, unit := range f.images {
		list.byImage[unit] = append(list.byImage[unit], len(list.all))
	}
	list.all = append(list.all, f)
}

// touching returns the footprints that have an object or an image of f, in their order.
func (list *footprints) touching(f footprint) (others []footprint) {
	var positions []int
	for _, o := range f.objects {
		positions = append(positions, list.byObject[o]...)
	}
	for _, unit := range f.images {
		positions = append(positions, list.byImage[unit]...)
	}
	slices.Sort(positions)
	for _, at := range slices.Compact(positions) {
		others = append(others, list.all[at])
	}
	return others
}

// skipOverlaps gives their verdict to the drafts. In one environment, the first Unit of a workload is kept.
// Across environments none of the new ones is, because nothing says to which environment the objects belong.
func (p *proposer) skipOverlaps() {
	kept := &footprints{byObject: map[object][]int{}, byImage: map[string][]int{}}
	for _, e := range p.Environments { // without the drafts
		for _, name := range slices.Sorted(maps.Keys(e.Units)) {
			kept.add(p.footprintOf(e.Name, e.Units[name]))
		}
	}
	for _, d := range filter(p.drafts, func(d *draft) bool { return d.source != nil }) {
		f := p.footprintOf(d.Environment, d.document)
		f.draft = d
		p.compareInEnvironment(f, filter(kept.touching(f), func(other footprint) bool { return other.environment == d.Environment }))
		if d.overlap == accepted {
			kept.add(f)
		}
	}
	for _, f := range filter(kept.all, func(f footprint) bool { return f.draft != nil }) {
		p.compareAcrossEnvironments(f, kept.touching(f))
	}
}

func (p *proposer) compareInEnvironment(f footprint, others []footprint) {
	for _, other := range others {
		switch place := f.dir + " (like " + other.dir + ")"; {
		case slices.ContainsFunc(f.common(other), object.isWorkload):
			p.notes.Add(noteSameWorkload, place)
		case p.isAlternative(f, other):
			p.notes.Add(noteSameImage, place)
		default:
			continue
		}
		f.draft.overlap = redundant
		return
	}
	for _, other := range others {
		if common := f.common(other); len(common) > 0 {
			f.draft.Notes.Add(fmt.Sprintf(noteSharedObject, common[0], other.dir), f.dir)
			return
		}
	}
}

// isAlternative reports whether a new Unit seems to be another way to deploy the application of a Unit: it keeps the same image running,
// and describes it in another style. Projects often publish a chart, overlays and plain manifests side by side. Two charts or two
// overlays with one image are more likely a server and its worker, and so are no alternatives. Neither is a Job.
func (p *proposer) isAlternative(f, other footprint) bool {
	isServer := func(o object) bool {
		return o.isWorkload() && !slices.Contains([]string{"Job", "CronJob", "Pod"}, o.kind)
	}
	sharesImage := slices.ContainsFunc(f.images, func(unit string) bool { return slices.Contains(other.images, unit) })
	areServers := slices.ContainsFunc(f.objects, isServer) && slices.ContainsFunc(other.objects, isServer)
	mayShareCluster := f.kubeContext == other.kubeContext || f.isPending() || other.isPending()
	runSameImage := sharesImage && areServers && mayShareCluster
	if !runSameImage || p.isAssigned(f.dir) {
		return false
	}
	servesAll := func(dir string) bool { return p.finder().sourceAt(f.form, dir).environment == "" }
	return f.form != other.form || (servesAll(f.dir) && !servesAll(other.dir)) || p.Repository.dependsOn(f.dir, other.dir)
}

// artifactProducers returns the Units that the fromArtifact references in a part of a spec name.
func artifactProducers(n *document.Node) (units []string) {
	if unit := n.Path("fromArtifact", "unit").Str(); unit != "" {
		return []string{unit}
	}
	for _, field := range n.Fields() {
		units = append(units, artifactProducers(field.Value)...)
	}
	for _, item := range n.Items() {
		units = append(units, artifactProducers(item)...)
	}
	return units
}

func (p *proposer) compareAcrossEnvironments(f footprint, all []footprint) {
	rivals := filter(all, func(other footprint) bool { return other.environment != f.environment && len(f.common(other)) > 0 })
	if len(rivals) == 0 {
		return
	}
	f.draft.overlap = clashes
	environments := filter(p.names, func(name string) bool {
		return name == f.environment || slices.ContainsFunc(rivals, func(rival footprint) bool { return rival.environment == name })
	})
	place := f.dir
	if f.draft.Kind == manifestsKind {
		place += " (" + f.common(rivals[0])[0].String() + ")"
	}
	p.notes.Add(fmt.Sprintf(noteSameObjects, wording.All(environments)), place)
}
