package difference

import (
	"regexp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/report/phrase"
	"github.com/gitopsctr/gitopsctr/internal/report/reason"
	"github.com/gitopsctr/gitopsctr/internal/state/observed"
)

// Values words the fields in which two specs differ, apart from the ignored ones. It shows both values of a field only if they are
// version numbers or images, because other values may be secret.
func Values(before, after *document.Node, ignored ...string) (reasons reason.List) {
	isShown := func(text string) bool { return IsVersionNumber(text) || IsImage(text) }
	var others []string
	for _, pointer := range Leaves(before, after, ignored...) {
		was, _ := before.At(pointer) // nil for a field that only the other spec has
		is, _ := after.At(pointer)
		if from, to := was.TextOrJSON(), is.TextOrJSON(); isShown(from) && isShown(to) && from != to {
			reasons = append(reasons, reason.Reason{Kind: reason.VersionChanged, Detail: phrase.Field(pointer), From: from, To: to})
		} else {
			others = append(others, phrase.Field(pointer))
		}
	}
	if len(others) == 0 {
		return reasons
	}
	return reasons.And(reason.Edited.NamingSome(others, namedEdits))
}

var (
	// taggedImage requires a registry host, to exclude other strings with a colon.
	taggedImage   = regexp.MustCompile(`^[a-z0-9-]+(\.[a-z0-9-]+)+(:\d+)?(/[a-z0-9._-]+)+:\w[\w.-]*$`)
	versionNumber = regexp.MustCompile(`^(\d{1,2}|[vr]\d{1,6}|v?\d+(\.\d+){1,2}(-[a-z]+\.?\d*)?)$`)
)

// IsImage reports whether a text is the reference of an image, with a tag or a digest.
func IsImage(text string) bool { return observed.IsImagePin(text) || taggedImage.MatchString(text) }

// IsVersionNumber reports whether a text is like 16, v2, r17, 1.4 or 1.4.0-rc.1.
func IsVersionNumber(text string) bool { return versionNumber.MatchString(text) }
