package planreview

import (
	"cmp"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/changeset"
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// The plan of a pull request cannot show an image that only its merge builds. Its reviewer does see which image is replaced, so the plan
// records that one, and covers the new image for as long as it still runs.

// runningImage identifies the image that an update replaces, with its place. It is "" if plans do not show that image.
func (r *Reviewer) runningImage(u driver.ImageUpdate) string {
	text := strings.Join([]string{u.Address, u.Field, u.Running}, "\n")
	if u.Running == "" || r.redact(text) != text {
		return ""
	}
	return document.SHA256Hex([]byte(text))[:24]
}

// runningImages returns changeset.Unit.RunningImages for a plan. a may be nil.
func (r *Reviewer) runningImages(a *driver.Adoption) (running []string) {
	if a == nil {
		return nil
	}
	for _, image := range a.Images {
		if id := r.runningImage(image); image.Unbuilt && id != "" {
			running = append(running, id)
		}
	}
	return running
}

// coveredImages returns the changes of those updates for which a plan has shown the running image.
func (r *Reviewer) coveredImages(plan reviewedPlan, images []driver.ImageUpdate) (covered []changeset.Change) {
	for _, image := range images {
		if id := r.runningImage(image); id != "" && !plan.immediate && slices.Contains(plan.RunningImages, id) {
			covered = append(covered, image.Change(r.redact))
		}
	}
	return covered
}

// imageNeedsApproval reports whether the plan of an update cannot cover it.
func (r *Reviewer) imageNeedsApproval(image driver.ImageUpdate) bool {
	if image.Unbuilt {
		return r.runningImage(image) == ""
	}
	return !image.ShowsValues(r.redact)
}

func (r *Reviewer) describeImage(image driver.ImageUpdate) string {
	return image.Change(r.redact).String() + ": the image of an Artifact replaces " + r.redact(cmp.Or(image.Running, "the running one"))
}
