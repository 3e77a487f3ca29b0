package application

import (
	"cmp"
	"path"
	"strings"
)

// An image is a Dockerfile with the name of its existing or new Unit.
type image struct{ dockerfile, name, unit string }

// builds is an index of the images that an environment builds or copies. Its methods return the zero match if they find none.
type builds struct {
	all                      []image
	byName, byVariant, byDir map[string][]image
}

func newBuilds(images []image) builds {
	return builds{all: images,
		byName:    groupBy(images, func(i image) string { return i.name }),
		byVariant: groupBy(filter(images, func(i image) bool { return variantOf(i.dockerfile) != "" }), func(i image) string { return variantOf(i.dockerfile) }),
		byDir:     groupBy(images, func(i image) string { return path.Dir(i.dockerfile) })}
}

// named matches the image that has one of the names, for the source in dir.
func (b builds) named(dir string, e evidence, names ...string) (found match) {
	for _, name := range names {
		found = cmp.Or(found, nearest(b.byName[name], dir, e))
	}
	return found
}

// similar matches the image with the longest name that ends one of the names, as api ends shop-api, or else the Dockerfile with such
// a variant.
func (b builds) similar(dir string, names ...string) (found match) {
	for _, rest := range names {
		for rest != "" {
			_, rest, _ = strings.Cut(rest, "-")
			found = cmp.Or(found, b.named(dir, similarName, rest))
		}
	}
	for _, name := range names {
		found = cmp.Or(found, nearest(b.byVariant[name], dir, similarName))
	}
	return found
}

// around matches the first image of the nearest directory above dir, other than the top of the repository.
func (b builds) around(dir string, e evidence) match {
	for dir = path.Dir(dir); dir != "."; dir = path.Dir(dir) {
		if images := b.byDir[dir]; len(images) > 0 {
			return match{images[0], e}
		}
	}
	return match{}
}

// only matches the image if there is just one.
func (b builds) only(e evidence) match {
	if len(b.all) != 1 {
		return match{}
	}
	return match{b.all[0], e}
}

// nearest matches the image whose Dockerfile is closer to dir than all others.
func nearest(images []image, dir string, e evidence) match {
	for {
		isNear := func(i image) bool { return within(i.dockerfile, dir) }
		if near := filter(images, isNear); len(near) == 1 {
			return match{near[0], e}
		}
		if dir == "." {
			return match{}
		}
		dir = path.Dir(dir)
	}
}
