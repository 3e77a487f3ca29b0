package s3frontend

import (
	"context"
	"fmt"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// foreign returns the objects that the Unit did not publish, such as uploads. No rollback restores them, so their removal is destruction.
//
// A Unit published the files of its last bundle, and the objects with its metadata. It needs both tests: an earlier release may have
// left assets, and a file that the bucket already had was never uploaded.
func (s *session) foreign(ctx context.Context, objects []object) ([]object, error) {
	last := document.As[result](s.unit.Previous).Published
	if last.Bundle == "" || len(objects) == 0 {
		return objects, nil
	}
	published := s.lastFiles(ctx, last)
	own := make([]bool, len(objects))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallel)
	for i, o := range objects {
		if own[i] = published[o.Key]; own[i] {
			continue
		}
		group.Go(func() error {
			head, err := s.head(ctx, o.Key)
			own[i] = err == nil && head.Metadata[hashKey] != ""
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	var foreign []object
	for i, o := range objects {
		if !own[i] {
			foreign = append(foreign, o)
		}
	}
	return foreign, nil
}

// lastFiles returns the keys of the last release. It omits those of a bundle that is the current one, or that the registry no longer has.
func (s *session) lastFiles(ctx context.Context, last published) map[string]bool {
	keys := map[string]bool{runtimeName: last.RuntimeConfigHash != ""}
	earlier := &session{driver: s.driver, unit: s.unit, spec: s.spec, access: s.access}
	defer earlier.close()
	if last.ArtifactDigest == s.spec.Digest || earlier.spec.setBundle(last.Bundle) != nil {
		return keys
	}
	files, err := earlier.pull(ctx)
	if err != nil {
		s.logf("NOTE    the last bundle cannot be read, so only an object's metadata shows that the Unit published it: %v", err)
	}
	for _, f := range files {
		keys[f.Key] = true
	}
	return keys
}

// endangered returns the foreign objects that a release removes unless its bundle has them. It is for a plan with unknown inputs, and
// returns nothing if the bucket is unknown or cannot be read.
func (d *Driver) endangered(ctx context.Context, u driver.Unit, spec spec) []object {
	if spec.Inputs.Bucket == "" {
		return nil
	}
	s, diff, err := d.compare(ctx, u, spec)
	defer s.close()
	if err == nil {
		diff.foreign, err = s.foreign(ctx, slices.DeleteFunc(diff.removed, func(o object) bool {
			return o.Key == indexName || o.Key == runtimeName && !u.Spec.Path("inputs", "runtimeConfig").IsNull()
		}))
	}
	if err != nil {
		s.logf("NOTE    the objects that would be deleted are unknown: %v", err)
	}
	return diff.foreign
}

// review submits a plan that removes foreign objects for review, and adds a warning about them.
func review(ctx context.Context, u driver.Unit, spec spec, foreign []object, plan driver.Plan) (driver.Plan, error) {
	addresses := make([]string, len(foreign))
	for i, o := range foreign {
		addresses[i] = address(spec.Inputs.Bucket, o.Key)
	}
	if len(foreign) > 0 {
		plan.Warnings = []string{fmt.Sprintf("The release deletes %s that the Unit did not publish: %s. To keep objects, list them in spec.keepPaths.",
			wording.Count(len(foreign), "object"), wording.Some(addresses, 3))}
	}
	if u.ReviewLosses == nil {
		return plan, nil
	}
	return plan, u.ReviewLosses(ctx, addresses, plan)
}
