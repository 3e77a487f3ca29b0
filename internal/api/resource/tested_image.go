package resource

import (
	"path"
	"regexp"
	"slices"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// The desired spec of a promoted OciImages Unit may name its tested image: the one that its counterpart in the source environment has
// from the same build settings and files. The driver copies that image if it can, and otherwise builds (docs/spec/units.md).
const (
	TestedImageField   = "testedImage"
	TestedImagePointer = "/" + TestedImageField
)

// TestedImage returns the REPOSITORY@DIGEST of the tested image in a desired spec, or "". The spec may be nil.
func TestedImage(spec *document.Node) string { return spec.Get(TestedImageField).Str() }

// WithTestedImage returns a spec with another tested image, or with none for "".
func WithTestedImage(spec *document.Node, uri string) *document.Node {
	switch uri {
	case TestedImage(spec):
		return spec
	case "":
		return spec.Without(TestedImageField)
	}
	return spec.With(TestedImageField, document.NewString(uri))
}

// TakesRebuiltImage reports whether a desired spec has another tested image than an earlier one, although its source is the same. With
// other sources, a new image is only the consequence of that edit.
func TakesRebuiltImage(before, after *document.Node) bool {
	isOther := TestedImage(after) != "" && TestedImage(after) != TestedImage(before)
	return isOther && document.Equal(before.Get("source"), after.Get("source"))
}

// BuildsImage reports whether a spec has the settings and the source to build an image.
func BuildsImage(kind string, spec *document.Node) bool {
	return kind == ociImages.Kind && !spec.Get("build").IsNull() && !spec.Get("source").IsNull()
}

// SameBuildSettings reports whether two specs build the same image from the same files. An image in an argument counts by its digest,
// because each environment may have its own copy of it.
func SameBuildSettings(a, b *document.Node) bool {
	ours, theirs := a.Get("build"), b.Get("build")
	isOtherSetting := func(field string) bool {
		switch field {
		case "args":
			return !sameArguments(ours.Get(field), theirs.Get(field))
		case "dockerfile", "context":
			return path.Clean(ours.Get(field).Str()) != path.Clean(theirs.Get(field).Str())
		}
		return true
	}
	samePreparation := document.Equal(a.Get("prepare"), b.Get("prepare")) && document.Equal(a.Get("gitInRoot"), b.Get("gitInRoot"))
	return samePreparation && !slices.ContainsFunc(document.ChangedKeys(ours, theirs), isOtherSetting)
}

func sameArguments(a, b *document.Node) bool {
	return !slices.ContainsFunc(document.ChangedKeys(a, b), func(name string) bool {
		digest := ImageDigest(a.Get(name).Str())
		return digest == "" || digest != ImageDigest(b.Get(name).Str())
	})
}

var trailingDigest = regexp.MustCompile(`(?:^|@)(sha256:[0-9a-f]{64})$`)

// ImageDigest returns the digest in the uri, tag or digest of an image, or "" for any other text.
func ImageDigest(text string) string {
	if match := trailingDigest.FindStringSubmatch(text); match != nil {
		return match[1]
	}
	return ""
}

// FindsImageOf reports whether the driver of one desired spec looks for its image where that of another has pushed it. That takes a
// target with the same name and repository, and the same input hash, from which the driver derives the tag.
func FindsImageOf(ours, theirs *document.Node) bool {
	sharesRepository := slices.ContainsFunc(ours.Path("publish", "targets").Fields(), func(target document.Field) bool {
		repository := target.Value.Get("repository").Str()
		return repository != "" && repository == theirs.Path("publish", "targets", target.Key, "repository").Str()
	})
	return sharesRepository && document.Equal(ours.Path("source", "inputHash"), theirs.Path("source", "inputHash"))
}
