package ociimages

import (
	"strconv"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// fixedTime (1980-01-02) is the earliest date of an image, and the SOURCE_DATE_EPOCH that BuildKit gets. Digests depend on it.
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
	return b.jobTime(time.Unix(max(b.unit.Checkout.Time.Unix(), fixedTime.Unix()), 0).UTC())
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
