package resource

import (
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// RebuildsImage reports whether a promotion would build an image again instead of using the one that was tested. A second build need not
// give the same image, so the caller advises spec.copy. tested is a desired Unit of the source environment. promoted is a Unit of the
// target environment, and its spec may be authored or desired.
func RebuildsImage(tested, promoted *Unit) bool {
	bothImages := tested.Kind == ociImages.Kind && promoted.Kind == ociImages.Kind
	if !bothImages || promoted.Spec.Get("build").IsNull() {
		return false
	}
	if tested.Spec.Has("copy") {
		// tested has no build settings to compare, so only the name shows that both Units stand for the same image.
		return tested.Metadata.Name == promoted.Metadata.Name
	}
	return sameBuildSettings(tested, promoted) && !findsTestedImage(tested, promoted)
}

// SharesBuild reports whether two desired Units build one image: the second to run finds that of the first in the registry.
func SharesBuild(tested, promoted *Unit) bool {
	builds := func(u *Unit) bool {
		return u.Kind == ociImages.Kind && u.Source() != nil && !u.Spec.Get("build").IsNull()
	}
	return builds(tested) && builds(promoted) && findsTestedImage(tested, promoted)
}

// sameBuildSettings reports whether two Units are meant to build the same image.
func sameBuildSettings(a, b *Unit) bool {
	for _, field := range []string{"dockerfile", "context", "target", "args", "platform", "platforms"} {
		if !document.Equal(a.Spec.Path("build", field), b.Spec.Path("build", field)) {
			return false
		}
	}
	return true
}

// findsTestedImage reports whether the driver of promoted would find the image of tested in the registry, and reuse it. That takes a
// target with the same name and repository in both Units, and the same input hash, from which the driver derives the tag.
func findsTestedImage(tested, promoted *Unit) bool {
	sharesRepository := slices.ContainsFunc(promoted.Spec.Path("publish", "targets").Fields(), func(target document.Field) bool {
		repository := target.Value.Get("repository").Str()
		return repository != "" && repository == tested.Spec.Path("publish", "targets", target.Key, "repository").Str()
	})
	return sharesRepository && promoted.Source() != nil && tested.Source().InputHash == promoted.Source().InputHash
}
