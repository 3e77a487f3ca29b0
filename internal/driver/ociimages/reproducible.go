package ociimages

import (
	"fmt"
	"strconv"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/mutate"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// buildTime is the fixed creation time of images, which makes builds reproducible. It equals the file times of a checkout.
var buildTime = time.Unix(315619200, 0).UTC()

// sourceTime returns the job's SOURCE_DATE_EPOCH, or buildTime.
func (s *session) sourceTime() time.Time {
	text, _ := driver.Lookup(s.env(), "SOURCE_DATE_EPOCH")
	if seconds, err := strconv.ParseInt(text, 10, 64); err == nil {
		return time.Unix(seconds, 0).UTC()
	}
	return buildTime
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
