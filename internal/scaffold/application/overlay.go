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
		isBase := slices.ContainsFunc(all, func(other overlay) bool {
			return slices.Contains(other.bases, o.dir) && (o.environment == "" || o.environment == other.environment)
		})
		if isBase || o.component {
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
		if at := imageNamed(images, slug(path.Base(name)), slug(path.Base(o.images[name]))); at >= 0 {
			connections = append(connections, connection{name, images[at]})
		}
	}
	if own := o.ownImages(); len(connections) == 0 && alone && len(images) == 1 && len(own) == 1 {
		return []connection{{own[0], images[0]}}
	}
	return connections
}

// ownImages returns the names of the images that may be built in the repository.
func (k *kustomization) ownImages() []string {
	return slices.DeleteFunc(k.imageNames(), func(name string) bool { return slices.Contains(stockImages, path.Base(k.images[name])) })
}
