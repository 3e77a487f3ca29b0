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

// findForeign returns those of the objects that the Unit did not publish, such as uploads. No rollback can restore them, so
// removing them counts as destructive.
//
// An object counts as published by the Unit if it is a file of the last bundle or has the Unit's metadata. Both tests are
// needed: assets of earlier releases are not in the last bundle, and a file that the bucket already had was never uploaded and
// so lacks the metadata.
func (s *session) findForeign(ctx context.Context, objects []object) ([]object, error) {
	last := document.As[result](s.unit.Previous.Result).Published
	if last.Bundle == "" || len(objects) == 0 {
		return objects, nil
	}
	published := s.lastReleaseKeys(ctx, last)
	own := make([]bool, len(objects))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallel)
	for i, o := range objects {
		if published[o.Key] {
			own[i] = true
			continue
		}
		group.Go(func() error {
			head, err := s.head(ctx, o.Key)
			if err != nil {
				return err
			}
			own[i] = head.Metadata[hashMetadata] != ""
			return nil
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

// lastReleaseKeys returns the keys that the last release published. It leaves out the files of the last bundle if that cannot
// be read, or if it is the current bundle, whose files are not removed anyway.
func (s *session) lastReleaseKeys(ctx context.Context, last published) map[string]bool {
	keys := map[string]bool{runtimeName: last.RuntimeConfigHash != ""}
	earlier := &session{driver: s.driver, unit: s.unit, spec: s.spec, access: s.access}
	defer earlier.close()
	if last.ArtifactDigest == s.spec.Digest {
		return keys
	}
	if err := earlier.spec.setBundle(last.Bundle); err != nil {
		return keys // the objects' metadata has to suffice
	}
	files, err := earlier.pull(ctx)
	if err != nil {
		s.access.Logf("NOTE    the last bundle cannot be read, so only an object's metadata shows that the Unit published it: %v", err)
	}
	for _, f := range files {
		keys[f.Key] = true
	}
	return keys
}

// foreignAtRisk returns the foreign objects that a release might remove, for a plan that does not know all inputs yet. If the
// bundle is among the unknown ones, any object may be missing from it. It returns nil if the bucket is unknown or cannot be read.
func (d *Driver) foreignAtRisk(ctx context.Context, u driver.Unit, spec spec) []object {
	if spec.Inputs.Bucket == "" {
		return nil
	}
	const unknownNote = "NOTE    the objects that would be deleted are unknown: %v"
	s, diff, err := d.compare(ctx, u, spec)
	defer s.close()
	if err != nil {
		s.access.Logf(unknownNote, err)
		return nil
	}
	hasRuntimeConfig := !u.Spec.Path("inputs", "runtimeConfig").IsNull()
	inEveryRelease := func(o object) bool { return o.Key == indexName || (o.Key == runtimeName && hasRuntimeConfig) }
	foreign, err := s.findForeign(ctx, slices.DeleteFunc(diff.removed, inEveryRelease))
	if err != nil {
		s.access.Logf(unknownNote, err)
		return nil
	}
	return foreign
}

// review adds a warning to a plan that removes foreign objects. It then passes the plan and these objects, if any, to the
// Unit's ReviewLosses, which may refuse it.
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
	return plan, u.ReviewLosses(ctx, driver.Losses{Addresses: addresses, Keeping: "list these objects in spec.keepPaths"}, plan)
}
