package helm

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	status "helm.sh/helm/v4/pkg/release/common"
	release "helm.sh/helm/v4/pkg/release/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/diff"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

// rollbackConflict returns an error if an upgrade would undo a helm rollback that an operator has run since the Unit's last deployment.
// It overrides such a rollback whenever it overrides a conflict with another field manager.
func (c *objectComparer) rollbackConflict(next *rendering) error {
	if c.step != upgrade || c.force || c.rolledBack {
		return nil
	}
	contentOfRevision := func(revision *release.Release) revisionContent {
		objects, _ := c.parser.objectsOf(revision.Manifest) // a damaged revision has none
		return contentOf(objects)
	}
	for i, revision := range c.history.sinceOwnDeployment() {
		if !isManualRollback(revision) {
			continue
		}
		r := manualRollback{version: revision.Version, withdrawn: contentOfRevision(c.history[i+1]), restored: contentOfRevision(revision),
			current: contentOfRevision(c.history.current())}
		if returning := r.broughtBackBy(contentOf(next.objects)); returning != "" {
			return &driver.Error{Op: "upgrade " + c.spec.String(), Detail: returning + ", and this would bring it back",
				Fix: "commit a fix or a revert; if this is the fix, reapply the Unit once it is merged", Remedies: c.judge.ConflictRemedies()}
		}
	}
	return nil
}

// sinceOwnDeployment returns the revisions after the last one that gitopsctr has deployed successfully, or none if there is no such one.
func (h history) sinceOwnDeployment() history {
	own := slices.IndexFunc(h, func(revision *release.Release) bool { return chartOf(revision) != "" })
	return h[:max(own, 0)]
}

// failedAs matches the description that Helm gives to a failed rollback. Its status does not show that for long, because the next failed
// rollback marks it as superseded.
var failedAs = regexp.MustCompile(`^(Rollback|Release) ".*" failed: `)

// isManualRollback reports whether a revision is a successful rollback that gitopsctr did not make. Older versions of Helm record a
// rollback only in the description, and newer ones let the operator replace that.
func isManualRollback(revision *release.Release) bool {
	info := revision.Info
	isRollback := info.RollbackRevision > 0 || strings.HasPrefix(info.Description, "Rollback to ")
	succeeded := (info.Status == status.StatusDeployed || info.Status == status.StatusSuperseded) && !failedAs.MatchString(info.Description)
	return isRollback && succeeded && !hasOwnDescription(revision)
}

// A manualRollback is a revision that helm rollback has made.
type manualRollback struct {
	version int
	// withdrawn is the revision before it, and restored is its own content. current differs from that after further manual revisions.
	withdrawn, restored, current revisionContent
}

// broughtBackBy describes the part of the withdrawn revision that another content brings back, or returns "". Only the whole counts: all the
// images that the rollback removed; without such images, all its removed lines; without those, all the deletions that it undid. A content
// that differs in any of them is taken for the fix.
func (r manualRollback) broughtBackBy(next revisionContent) string {
	if images := r.withdrawn.images.Difference(r.restored.images).Difference(r.current.images); images.Len() > 0 {
		if !next.images.IsSuperset(images) {
			return ""
		}
		return fmt.Sprintf("helm rollback has removed the image %s in revision %d", wording.Some(sets.List(images), 3), r.version)
	}
	lines := r.withdrawn.lines.Difference(r.restored.lines).Difference(r.current.lines)
	fields := r.restored.fields.Intersection(r.current.fields).Difference(r.withdrawn.fields)
	linesReturn := lines.Len() > 0 && next.lines.IsSuperset(lines)
	deletionsReturn := lines.Len() == 0 && fields.Len() > 0 && !next.fields.HasAny(fields.UnsortedList()...)
	if next.images.Equal(r.withdrawn.images) && (linesReturn || deletionsReturn) {
		return fmt.Sprintf("helm rollback has undone a change of its manifests in revision %d", r.version)
	}
	return ""
}

// A revisionContent holds the objects of a revision as sets. It has no hooks, which a rollback does not take back.
type revisionContent struct {
	images sets.Set[string]
	fields sets.Set[scalar]
	lines  sets.Set[scalarLine]
}

// A scalar is a field without parts. Its path has the name of a list item, if any, in place of the index, which an insertion would change.
type scalar struct {
	object manifest.Key
	path   string
}

// A scalarLine is the value of a scalar, or one line of it.
type scalarLine struct {
	scalar
	text string
}

func contentOf(objects []object) revisionContent {
	c := revisionContent{images: sets.New[string](), fields: sets.New[scalar](), lines: sets.New[scalarLine]()}
	for _, obj := range objects {
		c.images.Insert(slices.Collect(maps.Values(manifest.Objects{obj.Object}.Images()))...)
		c.add(scalar{object: obj.Key()}, obj.Content.Object)
	}
	return c
}

// add adds the scalars of the value at a path.
func (c revisionContent) add(at scalar, value any) {
	switch value := value.(type) {
	case tree:
		for key, child := range value {
			c.add(scalar{at.object, at.path + "/" + key}, child)
		}
	case []any:
		for _, item := range value {
			fields, _ := item.(tree)
			name, _ := fields["name"].(string)
			c.add(scalar{at.object, at.path + "/" + name}, item)
		}
	default:
		if at.isStamp() {
			return
		}
		c.fields.Insert(at)
		for text := range strings.SplitSeq(fmt.Sprint(value), "\n") {
			c.lines.Insert(scalarLine{at, text})
		}
	}
}

// isStamp reports whether a field is a checksum or a chart's version. Those change with unrelated edits, and so show no fix.
func (f scalar) isStamp() bool {
	return diff.IsChecksum(f.path) || strings.HasSuffix(f.path, "/labels/helm.sh/chart") || strings.HasSuffix(f.path, "/labels/app.kubernetes.io/version")
}
