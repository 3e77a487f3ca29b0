package s3frontend

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/resource"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A teardown lists the objects that Destroy removes.
type teardown struct {
	// pages and files are the objects of the last release, and retained are the Unit's assets of earlier ones.
	pages, files, retained []object
	// foreign are the retained assets that the Unit did not publish. They stay.
	foreign []object
	// hasList is set if the bucket has a list of retained assets.
	hasList bool
}

// Destroy removes the objects that the Unit published: the files of the last bundle, its runtime configuration and its retained assets.
func (d *Driver) Destroy(ctx context.Context, u driver.Unit) (*document.Node, error) {
	spec, err := parseSpec(u.Spec)
	policy := spec.DeletionPolicy.Or(d.options.EmptyBucket)
	if policy == resource.DeleteManually {
		return nil, driver.ErrUnsupported
	}
	if err != nil {
		return nil, err
	}
	if lastBundle(u) == "" || policy == resource.OrphanResources {
		return teardownEvidence(0), nil
	}
	s, site, err := d.compareTeardown(ctx, u, spec)
	defer s.close()
	if err != nil {
		return nil, err
	}
	s.access.LogText(site.text(spec.Inputs.Bucket))
	planned := difference{removed: site.removed()}.changes(spec.Inputs.Bucket)
	if err := u.BeginChange(ctx, driver.Change{Step: "remove the site", Planned: planned}); err != nil {
		return nil, err
	}
	// Pages are removed first, so that no page refers to a removed file.
	for _, objects := range [][]object{site.pages, slices.Concat(site.files, site.retained)} {
		if err := s.remove(ctx, objects); err != nil {
			return nil, err
		}
	}
	if site.hasList {
		if err := s.remove(ctx, []object{{Key: retainedName}}); err != nil {
			return nil, err
		}
	}
	if err := s.invalidate(ctx); err != nil {
		return nil, err
	}
	return teardownEvidence(len(site.removed())), nil
}

// PlanTeardown previews Destroy. For a Unit without a deletion policy it shows the deletions, because the job that runs the
// teardown may enable them even if the plan job does not. Like Plan, it does not fail if it cannot read the bundle or the
// bucket.
func (d *Driver) PlanTeardown(ctx context.Context, u driver.Unit) (driver.Plan, error) {
	spec, err := parseSpec(u.Spec)
	if err != nil {
		return driver.Plan{}, err
	}
	bucket := spec.Inputs.Bucket
	if lastBundle(u) == "" || spec.DeletionPolicy.Or(true) != resource.DeleteResources {
		return driver.Plan{Text: fmt.Sprintf("The teardown deletes nothing from s3://%s.\n", bucket)}, nil
	}
	var plan driver.Plan
	if spec.DeletionPolicy.Or(d.options.EmptyBucket) == resource.DeleteManually {
		plan.Warnings = []string{"The Unit has no deletionPolicy, so its deletion waits unless the run sets GITOPSCTR_EMPTY_BUCKETS=true."}
	}
	s, site, err := d.compareTeardown(ctx, u, spec)
	defer s.close()
	if ctx.Err() != nil {
		return driver.Plan{}, &driver.Error{Op: "plan the teardown", Err: context.Cause(ctx)}
	}
	if err != nil {
		plan.Changes = driver.Changes{Destroy: 1, Resources: []driver.ResourceChange{{Address: "the site in s3://" + bucket, Action: "destroy"}}}
		plan.Text = s.access.LogText(fmt.Sprintf("Would delete the published files from s3://%s. The objects are unknown: %v\n", bucket, err))
		return plan, nil
	}
	plan.Changes = difference{removed: site.removed()}.changes(bucket)
	plan.Text = s.access.LogText(site.text(bucket))
	return plan, nil
}

// lastBundle returns the bundle in the Unit's Receipt, or "" if it has none.
func lastBundle(u driver.Unit) string {
	return document.As[result](u.Previous.Result).Published.Bundle
}

// teardownEvidence returns the result of Destroy: the number of objects that it removed.
func teardownEvidence(removed int) *document.Node {
	return document.NewMap(document.NewField("objectsRemoved", document.NewInt(int64(removed))))
}

// compareTeardown finds the Unit's objects in the bucket. Close the session even after an error.
func (d *Driver) compareTeardown(ctx context.Context, u driver.Unit, spec spec) (*session, teardown, error) {
	if err := spec.setBundle(lastBundle(u)); err != nil {
		return d.newSession(u, spec), teardown{}, err
	}
	spec.KeepAssets = nil // the retained assets are found even if the last document no longer keeps any
	s, diff, err := d.compare(ctx, u, spec)
	if err != nil {
		return s, teardown{}, err
	}
	site := teardown{hasList: diff.storedList != nil}
	for _, f := range slices.Concat(diff.same, diff.changed) {
		o := object{Key: f.Key}
		if isPage(f.Key) {
			site.pages = append(site.pages, o)
		} else {
			site.files = append(site.files, o)
		}
	}
	var kept []object
	for _, key := range slices.Sorted(maps.Keys(diff.kept)) {
		kept = append(kept, object{Key: key})
	}
	site.foreign, err = s.findForeign(ctx, kept)
	site.retained = without(kept, site.foreign)
	return s, site, err
}

// removed returns the objects to remove. The retained assets come first, because a plan shows only the start of a long list,
// and the user cannot look them up in a bundle.
func (t teardown) removed() []object { return slices.Concat(t.retained, t.pages, t.files) }

// text describes the teardown for its plan and its log.
func (t teardown) text(bucket string) string {
	var b strings.Builder
	list := func(format string, objects []object) {
		writeList(&b, objects, func(o object) string { return fmt.Sprintf(format, o.Key) })
	}
	fmt.Fprintf(&b, "The teardown deletes %s from s3://%s:\n", wording.Count(len(t.removed()), "object"), bucket)
	list("- %q, an asset of an earlier release", t.retained)
	list("- %q", slices.Concat(t.pages, t.files))
	list("keeps %q, not published by this Unit", t.foreign)
	return b.String()
}
