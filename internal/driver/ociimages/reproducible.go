package ociimages

import (
	"context"
	"os"
	"slices"
	"strconv"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// fixedTime (1980-01-02) is the date that older releases of gitopsctr gave to every image.
var fixedTime = time.Unix(315619200, 0).UTC()

// jobTime returns the job's SOURCE_DATE_EPOCH, or fallback if that is not set to a number.
func (b *builder) jobTime(fallback time.Time) time.Time {
	text, _ := driver.Lookup(b.env(), "SOURCE_DATE_EPOCH")
	seconds, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return fallback
	}
	return time.Unix(seconds, 0).UTC()
}

// sourceTime returns the latest timestamp that the image may contain: SOURCE_DATE_EPOCH, or else the time of the pinned commit,
// but not before fixedTime. The commit's time is the same in every build of one commit, and grows with later commits.
func (b *builder) sourceTime() time.Time {
	return b.jobTime(time.Unix(max(b.commitTime.Unix(), fixedTime.Unix()), 0).UTC())
}

// buildRecorded builds the image. If a Receipt has recorded a digest for the same inputs, that image was lost and the build should
// reproduce it. An older release of gitopsctr may have built it with fixedTime instead of the commit's time. So if the digest
// differs, buildRecorded builds once more with fixedTime. If that does not match either, it returns the first build.
func (b *builder) buildRecorded(ctx context.Context, lookups []lookup) (*image, error) {
	built, err := b.build(ctx)
	if err != nil {
		return built, err
	}
	if b.unit.Mode.Rebuild || matchesRecorded(built, lookups) {
		return built, nil
	}
	older := &builder{session: b.session, commitTime: fixedTime, workDir: b.workFile("older")}
	if older.sourceTime().Equal(b.sourceTime()) {
		return built, nil
	}
	if err := os.Mkdir(older.workDir, 0o700); err != nil {
		return nil, &driver.Error{Op: "make a work directory", Detail: err.Error(), Err: err}
	}
	b.access.Logf("NOTE    the digest is not the recorded one; trying the date %s", fixedTime.Format(time.DateOnly))
	rebuilt, err := older.build(ctx)
	if err != nil || !matchesRecorded(rebuilt, lookups) {
		return built, nil // the second build was only an attempt, and the caller checks the digest of the first
	}
	return rebuilt, nil
}

// matchesRecorded reports whether the image has the recorded digest of every target that has one.
func matchesRecorded(img *image, lookups []lookup) bool {
	digest, err := img.digest()
	if err != nil {
		return false
	}
	return !slices.ContainsFunc(lookups, func(l lookup) bool { return l.recorded != "" && l.recorded != digest })
}

// withoutTimestamps removes the values that differ between builds from the image's configuration. It limits timestamps to at,
// and clears the container IDs and the Docker version.
func withoutTimestamps(built v1.Image, at time.Time) (v1.Image, error) {
	config, err := built.ConfigFile()
	if err != nil {
		return nil, err
	}
	config = config.DeepCopy()
	config.Created = v1.Time{Time: at}
	config.Container = ""
	config.Config.Hostname = ""
	config.Config.Image = ""
	config.DockerVersion = "" //nolint:staticcheck // engines still write it
	for i := range config.History {
		if h := &config.History[i]; h.Created.After(at) {
			h.Created = v1.Time{Time: at}
		}
	}
	return mutate.ConfigFile(built, config)
}
