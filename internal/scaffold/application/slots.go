package application

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/base/imageref"
)

// A slot is a place in which a source takes an image: a value of a chart, or the name of an image in manifests.
type slot struct {
	source source
	// at is the chart's value, or the name of the image in the manifests.
	at string
	// value describes that value. It is zero for manifests.
	value imageValue
	// repository is the image that the source has there. It is "" for a chart without a default of its own.
	repository string
	// match is the build that the slot may mean, judging by its own source.
	match
	// connected reports that the slot gets that build, and guessed that the user should check this.
	connected, guessed bool
}

// A match is a build, with the reason to believe that a slot means it. The zero value is no match.
type match struct {
	image    image
	evidence evidence
}

// evidence ranks the reasons for a match, from the weakest to the strongest.
type evidence int

const (
	noEvidence evidence = iota
	// onlyImage is the only image of the only source, in a repository with one build.
	onlyImage
	// similarName is the end of a name, a Dockerfile's variant, a container's name or a chart's directory.
	similarName
	// placeholder is a slot that names no image, so that a job must have filled it in.
	placeholder
	// sameLabel is the name of a chart or of its value, although the default image has another.
	sameLabel
	sameName
)

var (
	// stockImages commonly run beside an application, and are not built from its Dockerfile.
	stockImages = strings.Fields("alpine busybox curl envoy mariadb memcached mongo mysql nginx postgres postgresql rabbitmq redis valkey")
	// placeholders matches a text of variables such as ${A}, $(A), {{ a }} and <a>, or of capitals, which no image's name may have.
	placeholders = regexp.MustCompile(`^(?:\$\{[^}]*\}+|\$\([^)]*\)|\$\w+|\{\{[^}]*\}\}|<[^>]*>|[A-Z_-])+$`)
)

func isStock(repository string) bool { return slices.Contains(stockImages, path.Base(repository)) }

func isPlaceholder(repository string) bool { return placeholders.MatchString(path.Base(repository)) }

// argument returns the value of --image that connects the slot to its match.
func (s *slot) argument() string {
	if s.at == mainImage {
		return s.image.unit
	}
	return s.at + "=" + s.image.unit
}

// slots returns the image values of the chart. alone reports that the environment has no other chart.
func (c chart) slots(s source, builds builds, alone bool) (slots []*slot) {
	for _, value := range c.images {
		repository := imageref.Parse(value.repository).Name
		if value.path() == mainImage && repository == "nginx" { // the default of helm create
			repository = ""
		}
		slots = append(slots, &slot{source: s, at: value.path(), value: value, repository: repository, match: c.match(value, repository, builds, alone)})
	}
	return slots
}

// match returns the build that a value with a default repository may mean.
func (c chart) match(value imageValue, repository string, builds builds, alone bool) match {
	name := slug(path.Base(repository))
	isMain := value.path() == mainImage
	// A bare name such as app belongs to no vendor, so it does not contradict the name of the chart or of the value.
	labelled := sameName
	if strings.Contains(repository, "/") {
		labelled = sameLabel
	}
	matches := []match{builds.named(c.dir, sameName, name), builds.named(c.dir, labelled, value.label())}
	if isMain {
		matches = append(matches, builds.named(c.dir, labelled, slug(c.name), slug(path.Base(c.dir))))
	}
	isBlank := isMain && repository == ""
	if isBlank {
		matches = append(matches, builds.around(c.dir, placeholder))
	}
	if isPlaceholder(repository) || (isBlank && alone) {
		matches = append(matches, builds.only(placeholder))
	}
	matches = append(matches, builds.similar(c.dir, name, value.label()))
	if isMain && !isStock(repository) {
		matches = append(matches, builds.around(c.dir, similarName))
		if alone && strings.Contains(repository, "/") { // a bare name may be an official image
			matches = append(matches, builds.only(onlyImage))
		}
	}
	return cmp.Or(matches...)
}

// slots returns the images of the manifests. alone reports that the environment has no other source of their form.
func (c *contents) slots(s source, builds builds, alone bool) (slots []*slot) {
	containers := groupBy(c.containers, func(one container) string { return imageref.Parse(one.reference).Name })
	isOnly := alone && len(c.ownImages()) == 1
	for _, name := range c.imageNames() {
		if holdsSeveral(containers[name], builds) {
			continue
		}
		repository := c.images[name]
		names := []string{slug(path.Base(name)), slug(path.Base(repository))}
		matches := []match{builds.named(s.dir, sameName, names...)}
		if isPlaceholder(repository) {
			matches = append(matches, builds.only(placeholder))
		}
		matches = append(matches, builds.similar(s.dir, names...))
		if !isStock(repository) {
			for _, one := range containers[name] {
				matches = append(matches, builds.named(s.dir, similarName, one.name))
			}
			if isOnly {
				matches = append(matches, builds.only(onlyImage))
			}
		}
		slots = append(slots, &slot{source: s, at: name, repository: repository, match: cmp.Or(matches...)})
	}
	return slots
}

// holdsSeveral reports whether the tags of containers with one image name stand for several images, as in shop:api and shop:web,
// or in ${REGISTRY}:${API} and ${REGISTRY}:${WEB}. Images are replaced by name, so they would all get the same image.
func holdsSeveral(containers []container, builds builds) bool {
	references := distinct(containers, func(one container) string { return one.reference })
	if len(references) < 2 {
		return false
	}
	name := imageref.Parse(references[0]).Name
	if isPlaceholder(name) {
		return len(filter(references, func(reference string) bool { return reference != name+":latest" })) > 1
	}
	tagged := filter(builds.all, func(i image) bool {
		return slices.ContainsFunc(references, func(reference string) bool { return strings.HasPrefix(reference, name+":"+i.name) })
	})
	return len(tagged) > 1
}

// ownImages returns the names of the images that may be built in the repository.
func (c *contents) ownImages() []string {
	return slices.DeleteFunc(c.imageNames(), func(name string) bool { return isStock(c.images[name]) })
}
