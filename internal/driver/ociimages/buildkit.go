package ociimages

import (
	"context"
	"regexp"
	"strconv"
	"strings"
	"sync"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A buildKit describes the BuildKit that docker buildx uses. The zero value means that buildx cannot be used.
type buildKit struct {
	// writesLayouts reports whether it can export an OCI layout.
	writesLayouts bool
	// versionOutput and inspectOutput are the output of docker buildx version and docker buildx inspect.
	versionOutput, inspectOutput string
}

// A buildKitCache saves probing BuildKit again for every Unit of a run. It is keyed by the Unit's variables, because they may select
// another builder.
type buildKitCache struct {
	mu    sync.Mutex
	byEnv map[string]buildKit
}

// buildKit returns the BuildKit for the Unit. It returns the zero value if DOCKER_BUILDKIT selects the classic builder.
func (b *builder) buildKit(ctx context.Context) buildKit {
	if selectsClassicBuilder(b.env()) {
		return buildKit{}
	}
	cache := &b.driver.buildKits
	cache.mu.Lock()
	defer cache.mu.Unlock()
	key := strings.Join(b.unit.Env, "\x00")
	if kit, cached := cache.byEnv[key]; cached {
		return kit
	}
	kit := b.probeBuildKit(ctx)
	if ctx.Err() != nil {
		return buildKit{} // an interrupted probe is not cached, and the build will not start anyway
	}
	if cache.byEnv == nil {
		cache.byEnv = map[string]buildKit{}
	}
	cache.byEnv[key] = kit
	return kit
}

func selectsClassicBuilder(env []string) bool {
	value, set := driver.Lookup(env, "DOCKER_BUILDKIT")
	if !set {
		return false
	}
	enabled, err := strconv.ParseBool(value)
	return err == nil && !enabled
}

var (
	// driverLine and kitVersion match the builder's driver and BuildKit's minor version in the output of docker buildx inspect.
	driverLine = regexp.MustCompile(`(?m)^Driver:\s*(\S+)`)
	kitVersion = regexp.MustCompile(`(?m)^\s*BuildKit(?: version)?:\s*v0\.(\d+)\.`)
	// buildxVersion matches the minor version in the output of docker buildx version.
	buildxVersion = regexp.MustCompile(`\bv0\.(\d+)\.`)
)

// probeBuildKit asks the docker command whether buildx is installed and can write OCI layouts.
func (b *builder) probeBuildKit(ctx context.Context) buildKit {
	version, ok := b.query(ctx, "buildx", "version")
	if !ok {
		return buildKit{}
	}
	inspected, ok := b.query(ctx, "buildx", "inspect")
	if !ok {
		return buildKit{}
	}
	kit := buildKit{writesLayouts: true, versionOutput: version, inspectOutput: inspected}
	if match := driverLine.FindStringSubmatch(inspected); match == nil || match[1] == "docker" {
		// The engine's own BuildKit writes layouts only when the engine keeps its images in containerd.
		status, ok := b.query(ctx, "info", "--format", "{{json .DriverStatus}}")
		kit.writesLayouts = ok && strings.Contains(status, "io.containerd.snapshotter")
	}
	return kit
}

// addsAttestations reports whether buildx may add attestations by default, as it does from 0.10 on. Older versions refuse the flags
// that disable them. An unknown version counts as new.
func (k buildKit) addsAttestations() bool {
	match := buildxVersion.FindStringSubmatch(k.versionOutput)
	return match == nil || len(match[1]) > 1 // a minor version of two digits is at least 10
}

// rewritesTimestamps reports whether BuildKit can rewrite file timestamps, as it can from 0.13 on.
func (k buildKit) rewritesTimestamps() bool {
	match := kitVersion.FindStringSubmatch(k.inspectOutput)
	if match == nil {
		return false
	}
	minor, err := strconv.Atoi(match[1])
	return err == nil && minor >= 13
}
