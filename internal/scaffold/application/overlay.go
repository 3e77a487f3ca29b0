package application

import (
	"cmp"
	"path"
	"slices"
	"strings"
)

var (
	// manifestDirs are generic directory names, which are left out of the name of an overlay's Unit.
	manifestDirs = strings.Fields(`k8s kube kubernetes kustomize manifests overlay overlays base deploy deployment deployments
		env envs environments infra infrastructure config gitops apps services`)
	// stockImages commonly run beside an application, and are not built from its Dockerfile.
	stockImages = strings.Fields("alpine busybox curl envoy mariadb memcached mongo mysql nginx postgres postgresql rabbitmq redis valkey")
)

// An overlay is a kustomization that is deployed, as opposed to a base or a component.
type overlay struct {
	kustomization
	// environment is the environment that its path names, or "" if it serves all. It need not be one of the Project's.
	environment string
	// name is the rest of its path, without generic directories. It is the same for an application's overlays in all environments.
	name string
}

// overlays returns the kustomizations that no other one includes, and those that an overlay of another environment extends.
func (s Survey) overlays() (overlays []overlay) {
	var all []overlay
	for _, file := range s.Files {
		if !isKustomization(path.Base(file)) {
			continue
		}
		if k, ok := readKustomization(s.Tree, path.Dir(file)); ok {
			all = append(all, s.overlayOf(k))
		}
	}
	for _, o := range all {
		if o.component || slices.ContainsFunc(all, o.isBaseOf) {
			continue
		}
		besideEnvironment := slices.ContainsFunc(all, func(other overlay) bool {
			return other.environment != "" && path.Dir(other.dir) == path.Dir(o.dir)
		})
		if o.environment == "" && besideEnvironment { // as overlays/local is beside overlays/prod
			o.environment = path.Base(o.dir)
		}
		overlays = append(overlays, o)
	}
	return overlays
}

// isBaseOf reports whether the kustomization is deployed only as a part of another one. That also holds for one that merely lists
// the bases which an environment's overlay includes one by one.
func (o overlay) isBaseOf(other overlay) bool {
	if slices.Contains(other.bases, o.dir) {
		return o.environment == "" || o.environment == other.environment
	}
	sharesPart := slices.ContainsFunc(o.bases, func(base string) bool { return path.Dir(base) == o.dir && slices.Contains(other.bases, base) })
	return sharesPart && o.environment == "" && other.environment != ""
}

// overlayOf splits the path of a kustomization into an environment and a name.
func (s Survey) overlayOf(k kustomization) overlay {
	o := overlay{kustomization: k}
	var name []string
	for element := range strings.SplitSeq(k.dir, "/") {
		if environment := s.environmentNamed(slug(element)); environment != "" {
			o.environment = environment
		} else if slices.ContainsFunc(strings.Split(slug(element), "-"), s.IsEnvironment) {
			o.environment = element
		} else if !slices.Contains(manifestDirs, element) {
			name = append(name, element)
		}
	}
	o.name = cmp.Or(slug(strings.Join(name, "-")), slug(s.Project))
	return o
}

// environmentNamed returns the Project's environment that has a name, in either spelling, or "".
func (s Survey) environmentNamed(name string) string {
	for _, spelling := range []string{name, otherSpellings[name]} {
		if slices.ContainsFunc(s.Environments, func(e Environment) bool { return e.Name == spelling }) {
			return spelling
		}
	}
	return ""
}

// connections matches the images of the overlay with those of the repository. alone reports that its environment has no other overlay.
func (o overlay) connections(images []image, alone bool) (connections []connection) {
	for _, name := range o.imageNames() {
		if o.holdsSeveral(name, images) {
			continue
		}
		if at := imageNamed(images, slug(path.Base(name)), slug(path.Base(o.images[name]))); at >= 0 {
			connections = append(connections, connection{name, images[at]})
		}
	}
	if own := o.ownImages(); len(connections) == 0 && alone && len(images) == 1 && len(own) == 1 {
		return []connection{{own[0], images[0]}}
	}
	return connections
}

// holdsSeveral reports whether the tags of an image name stand for several of the images, as in shop:api and shop:web. Kustomize
// replaces by name, so it would give them all the same image.
func (o overlay) holdsSeveral(name string, images []image) bool {
	tagged := slices.DeleteFunc(slices.Clone(images), func(i image) bool {
		return !slices.ContainsFunc(o.references, func(reference string) bool { return strings.HasPrefix(reference, name+":"+i.name) })
	})
	return len(tagged) > 1
}

// ownImages returns the names of the images that may be built in the repository.
func (k *kustomization) ownImages() []string {
	return slices.DeleteFunc(k.imageNames(), func(name string) bool { return slices.Contains(stockImages, path.Base(k.images[name])) })
}
