package application

import (
	"cmp"
	"path"
	"slices"
	"strings"
)

// connectSlots returns the slots of an environment's sources, and connects those that can only mean one of its builds. The first
// deployment accepts a connected image without a review, so a doubtful slot must stay as it is.
func (p *proposer) connectSlots(e Environment, sources []source) (slots []*slot) {
	builds := newBuilds(p.imagesOf(e))
	byForm := groupBy(sources, func(s source) form { return s.form })
	for _, s := range sources {
		alone := len(byForm[s.form]) == 1
		if s.form == chartForm {
			slots = append(slots, p.Repository.chartAt(s.dir, e.Name, p.names).slots(s, builds, alone)...)
			continue
		}
		found := p.contentsOf(s.dir, e.Name)
		slots = append(slots, found.slots(s, builds, alone)...)
	}
	matched := filter(slots, func(s *slot) bool { return s.evidence != noEvidence })
	for build, candidates := range groupBy(matched, func(s *slot) image { return s.image }) {
		registry, _ := p.Answers.value(registryFlag, path.Dir(build.dockerfile), e.Name) // the image's own Unit reports an invalid answer
		connectBest(candidates, registry)
	}
	return slots
}

// connectBest chooses among the slots that match one build. Those with the strongest evidence win, if they mean one image.
// Otherwise only the team's registry can tell its own image from a vendor's.
func connectBest(candidates []*slot, registry string) {
	best := slices.MaxFunc(candidates, func(a, b *slot) int { return cmp.Compare(a.evidence, b.evidence) }).evidence
	winners := filter(candidates, func(s *slot) bool { return s.evidence == best })
	hasRivals := len(distinct(winners, func(s *slot) string { return s.repository })) > 1
	if !meanOneImage(winners) {
		winners = filter(winners, func(s *slot) bool { return s.repository == "" || strings.HasPrefix(s.repository, registry+"/") })
	}
	if !meanOneImage(winners) {
		return
	}
	wonRepositories := distinct(winners, func(s *slot) string { return s.repository })
	wonSources := distinct(winners, func(s *slot) string { return s.source.dir })
	hasOnePlaceholder := meanOneImage(filter(candidates, func(s *slot) bool { return s.evidence == placeholder }))
	for _, s := range candidates {
		// A placeholder beside the build's own name stands for something else, but in another source it does not.
		isOnlyPlaceholder := s.evidence == placeholder && hasOnePlaceholder && !slices.Contains(wonSources, s.source.dir)
		s.connected = slices.Contains(wonRepositories, s.repository) || slices.Contains(winners, s) || isOnlyPlaceholder
		s.guessed = s.evidence < sameName || hasRivals
	}
}

// meanOneImage reports whether slots with equal evidence name the same image, though perhaps on different hosts.
func meanOneImage(slots []*slot) bool {
	names := distinct(slots, func(s *slot) string {
		if s.evidence == sameName {
			return ""
		}
		return cmp.Or(slug(path.Base(s.repository)), s.at)
	})
	return len(names) <= 1 && len(distinct(slots, (*slot).owner)) <= 1
}

// owner returns the account that publishes the slot's image, as acme does ghcr.io/acme/shop, or "" if that is unknown.
func (s *slot) owner() string {
	owner := path.Base(path.Dir(s.repository))
	switch {
	case owner == "." && isStock(s.repository):
		return "library"
	case owner == ".", hasTemplateSyntax(owner):
		return ""
	}
	return owner
}
