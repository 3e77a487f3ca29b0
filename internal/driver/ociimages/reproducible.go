package ociimages

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// fixedTime is the date that older releases gave to every image.
var fixedTime = time.Unix(315619200, 0).UTC()

// jobTime returns the job's SOURCE_DATE_EPOCH, or else fallback.
func (s *session) jobTime(fallback time.Time) time.Time {
	text, _ := driver.Lookup(s.env(), "SOURCE_DATE_EPOCH")
	if seconds, err := strconv.ParseInt(text, 10, 64); err == nil {
		return time.Unix(seconds, 0).UTC()
	}
	return fallback
}

// sourceTime returns the latest time that the image may contain. It is that of the pinned commit, which is the same in every
// build of a release, and later in the next.
func (s *session) sourceTime() time.Time {
	return s.jobTime(time.Unix(max(s.unit.SourceTime.Unix(), fixedTime.Unix()), 0).UTC())
}

// buildRecorded builds the image. If that does not reproduce a recorded one, it tries the date that an older release would have used.
func (s *session) buildRecorded(ctx context.Context, found []lookup) (*image, error) {
	built, err := s.build(ctx)
	if err != nil || s.unit.Rebuild || reproduces(built, found) || s.sourceTime().Equal(s.jobTime(fixedTime)) {
		return built, err
	}
	older := *s
	older.unit.SourceTime, older.unit.TempDir = fixedTime, s.temp("older")
	if err := os.Mkdir(older.unit.TempDir, 0o700); err != nil {
		return nil, &driver.Error{Op: "make a work directory", Detail: err.Error(), Err: err}
	}
	s.logf("NOTE    the digest is not the recorded one; trying the date %s", fixedTime.Format(time.DateOnly))
	if again, err := older.build(ctx); err == nil && reproduces(again, found) {
		s.unit.TempDir = older.unit.TempDir // it has the image's files
		return again, nil
	}
	return built, nil
}

func reproduces(i *image, found []lookup) bool {
	digest, err := i.digest()
	return err == nil && !slices.ContainsFunc(found, func(f lookup) bool { return f.recorded != "" && f.recorded != digest })
}

// timeless removes the timestamps and container IDs that differ between builds.
func timeless(built v1.Image, at time.Time) (v1.Image, error) {
	config, err := built.ConfigFile()
	if err != nil {
		return nil, err
	}
	config = config.DeepCopy()
	config.Created = v1.Time{Time: at}
	config.Container, config.Config.Hostname, config.Config.Image = "", "", ""
	config.DockerVersion = "" //nolint:staticcheck // engines still write it
	for i := range config.History {
		if h := &config.History[i]; h.Created.After(at) {
			h.Created = v1.Time{Time: at}
		}
	}
	return mutate.ConfigFile(built, config)
}

// checkPlatform is an error when a single image was built for another platform than the Unit's: an engine without emulation, or
// a FROM with a platform of its own, builds for its own. A list of platforms is left to the builder.
func (s *session) checkPlatform(i *image) error {
	want, err := v1.ParsePlatform(s.spec.Build.Platform)
	if err != nil || i.multiple {
		return nil
	}
	single, err := i.single()
	if err != nil {
		return &driver.Error{Op: "read the built image", Detail: s.redact(err.Error()), Err: err}
	}
	config, err := single.ConfigFile()
	if err != nil {
		return &driver.Error{Op: "read the built image", Detail: s.redact(err.Error()), Err: err}
	}
	if got := *config; got.OS != "" && got.OS != want.OS || got.Architecture != "" && got.Architecture != want.Architecture {
		return &driver.Error{
			Op: "spec/build/platform", Pointer: "/build/platform",
			Detail: fmt.Sprintf("the image is for %s/%s, not for %s; nothing was pushed", got.OS, got.Architecture, s.spec.Build.Platform),
			Fix:    "take --platform out of the Dockerfile's FROM, or install docker buildx with emulation (docker/setup-qemu-action, docker/setup-buildx-action)",
		}
	}
	return nil
}
