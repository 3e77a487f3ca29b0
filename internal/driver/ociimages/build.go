package ociimages

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A builder builds a Unit's image with the docker command.
type builder struct{ *session }

func (s *session) newBuilder() *builder { return &builder{s} }

func (b *builder) workFile(name string) string { return filepath.Join(b.unit.TempDir, name) }

// build builds the image, with buildx if possible and otherwise with docker build. It publishes nothing.
func (b *builder) build(ctx context.Context) (*image, error) {
	file, err := b.prepare(ctx)
	if err != nil {
		return nil, err
	}
	if err := b.redactSecrets(); err != nil {
		return nil, err
	}
	for _, difference := range b.unit.Source.Differences() {
		b.access.Logf("NOTE    unlike in a checkout of git, %s", difference)
	}
	if b.settings.lacksCacheToken(b.env()) {
		b.warn("buildx skips the type=gha cache without the runner's token; use the host variant of the Action with driver-env: " + driver.RunnerCacheVariables)
	}
	var img *image
	if kit := b.buildKit(ctx); kit.writesLayouts {
		b.access.Logf("BUILD   %s for %s with docker buildx", b.spec.Build.Dockerfile, b.spec.Build.Platform)
		img, err = b.buildLayout(ctx, file, kit)
	} else {
		if len(b.settings.CacheTo) > 0 {
			b.warn("cacheTo is ignored, because this builder cannot write a layer cache; " +
				"use docker/setup-buildx-action and the host variant of the Action, for which gitopsctr create workflow prints the lines")
		}
		b.access.Logf("BUILD   %s for %s with docker build", b.spec.Build.Dockerfile, b.spec.Build.Platform)
		img, err = b.buildInEngine(ctx, file)
	}
	if err != nil {
		return nil, b.explainBuild(err)
	}
	return img, b.checkPlatform(img)
}

// prepare completes the checkout, checks the files of the build, and returns the Dockerfile's path on disk. It refuses a
// Dockerfile, context or companion file that is a link out of the source, because the Docker client would follow it.
func (b *builder) prepare(ctx context.Context) (string, error) {
	if err := b.unit.Source.Prepare(ctx, b.unit); err != nil {
		return "", err
	}
	if b.unit.Spec.Has("prepare") {
		if err := b.unit.Source.RefuseUnlistedReads(); err != nil {
			return "", err
		}
	}
	root, err := os.OpenRoot(b.unit.Checkout.Dir)
	if err != nil {
		return "", &driver.Error{Op: "open the source", Detail: err.Error(), Err: err}
	}
	defer func() { _ = root.Close() }()
	info, err := root.Stat(b.spec.Build.Dockerfile)
	if err != nil || !info.Mode().IsRegular() {
		return "", noDockerfile(b.spec.Build.Dockerfile)
	}
	files := b.spec.Build.files()
	if info, err := root.Stat(files.context); err != nil || !info.IsDir() {
		return "", noContext(files.context)
	}
	for _, ignore := range files.companions() {
		if _, err := root.Stat(ignore); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", driver.Invalid("/build/dockerfile", fmt.Sprintf("%s cannot be read: %v", ignore, err),
				"replace the link with its target")
		}
	}
	return filepath.Join(b.unit.Checkout.Dir, b.spec.Build.Dockerfile), nil
}

func noDockerfile(file string) *driver.Error {
	return driver.Invalid("/build/dockerfile", fmt.Sprintf("the source has no file %q", file),
		"correct the path, which is relative to the root of the repository, or add the file")
}

func noContext(dir string) *driver.Error {
	return driver.Invalid("/build/context", fmt.Sprintf("the source has no directory %q", dir),
		"correct the path, which is relative to the root of the repository")
}

// contextDir returns the build context's path on disk.
func (b *builder) contextDir() string {
	return filepath.Join(b.unit.Checkout.Dir, b.spec.Build.files().context)
}

// sharedArgs returns the arguments that docker build and docker buildx build both take. The labels record the image's origin,
// which checkOrigin checks before a later run copies the image.
func (b *builder) sharedArgs(buildx bool) []string {
	args := []string{"--platform", b.spec.Build.Platform}
	if b.unit.Mode.Rebuild {
		args = append(args, "--pull", "--no-cache")
	}
	dockerfile := b.read(b.spec.Build.Dockerfile)
	for _, label := range []struct{ key, value string }{
		{hashLabel, b.spec.Source.InputHash}, {revisionLabel, b.spec.Source.Revision},
		{"org.opencontainers.image.source", b.unit.Checkout.Repository},
	} {
		if label.value != "" && !bytes.Contains(dockerfile, []byte(label.key)) { // a label that the Dockerfile sets is kept
			args = append(args, "--label", label.key+"="+label.value)
		}
	}
	return append(args, b.settings.options(buildx)...)
}

// read returns the content of a file of the source, or nil if it cannot be read. The build reports unreadable files.
func (b *builder) read(name string) []byte {
	root, err := os.OpenRoot(b.unit.Checkout.Dir)
	if err != nil {
		return nil
	}
	defer func() { _ = root.Close() }()
	data, err := root.ReadFile(name)
	if err != nil {
		return nil
	}
	return data
}

// hashLabel is the label with the input hash that an image was built for.
const hashLabel = "dev.gitopsctr.input-hash"

// buildLayout builds with buildx into an OCI layout. That is preferred, because it needs no copy in the Docker engine and keeps
// the exact manifest. BuildKit's own attestations are disabled, because they would change the digest with every build.
func (b *builder) buildLayout(ctx context.Context, file string, kit buildKit) (*image, error) {
	archive := b.workFile("layout.tar")
	args := append([]string{"buildx", "build"}, b.sharedArgs(true)...)
	if kit.addsAttestations() {
		args = append(args, "--provenance=false", "--sbom=false")
	}
	output := "type=oci,"
	// buildx passes SOURCE_DATE_EPOCH as a build argument, and a new value invalidates the cache from the first WORKDIR on. So the
	// variable gets a constant. The commit's time goes only to the exporter, which rewrites the timestamps after the build.
	epoch := b.jobTime(fixedTime)
	if kit.rewritesTimestamps() {
		output += "rewrite-timestamp=true,"
		if !b.sourceTime().Equal(epoch) {
			output += fmt.Sprintf("source-date-epoch=%d,", b.sourceTime().Unix())
		}
	}
	args = append(args, "--output", output+"dest="+archive, "--file", file, b.contextDir())
	c := b.command("docker buildx build", "docker", args...)
	c.Env = slices.Concat(c.Env, []string{fmt.Sprintf("SOURCE_DATE_EPOCH=%d", epoch.Unix())})
	if err := b.runBuild(ctx, c); err != nil {
		return nil, err
	}
	img, err := readLayout(archive, b.workFile("layout"))
	if err != nil {
		return nil, &driver.Error{Op: "read the built image", Detail: err.Error(), Err: err}
	}
	return img, nil
}

// buildInEngine runs docker build and exports the image. The tagged image stays in the engine as a cache.
func (b *builder) buildInEngine(ctx context.Context, file string) (*image, error) {
	args := append([]string{"build"}, b.sharedArgs(false)...)
	args = append(args, "--file", file, "--tag", b.spec.Local, b.contextDir())
	c := b.command("docker build", "docker", args...)
	err := b.runBuild(ctx, c)
	for retries := 0; retries < 5 && cacheImageRemoved(err) && ctx.Err() == nil; retries++ {
		_, _ = fmt.Fprintln(b.unit.Log, "An image was removed from the engine during the build; building again.") // the log is optional
		err = b.runBuild(ctx, c)
	}
	if err != nil {
		return nil, err
	}
	archive := b.workFile("archive.tar")
	if err := b.command("docker save", "docker", "save", "--output", archive, b.spec.Local).Run(ctx); err != nil {
		return nil, err
	}
	built, err := b.readArchive(ctx, archive)
	if err != nil {
		return nil, &driver.Error{Op: "read the built image", Detail: err.Error(), Err: err}
	}
	return &image{content: built, single: func() (v1.Image, error) { return built, nil }, archive: archive}, nil
}

// readArchive reads the output of docker save, and makes the image reproducible.
func (b *builder) readArchive(ctx context.Context, archive string) (v1.Image, error) {
	built, err := tarball.ImageFromPath(archive, nil)
	if err != nil {
		return nil, err
	}
	built, err = withoutTimestamps(built, b.sourceTime())
	if err != nil {
		return nil, err
	}
	return b.reproducibleLayers(ctx, built)
}

// cacheImageRemoved reports whether a build failed because an unrelated image was removed while the classic builder searched its cache.
func cacheImageRemoved(err error) bool {
	var e *driver.Error
	return errors.As(err, &e) && strings.Contains(e.Detail, `unable to find image "sha256:`)
}

// checkPlatform returns an error if the image was built for another platform than the Unit's. That happens with an engine that
// lacks emulation, or with a FROM that names a platform. A build for several platforms is not checked.
func (b *builder) checkPlatform(img *image) error {
	want, err := v1.ParsePlatform(b.spec.Build.Platform)
	if err != nil || img.multiple {
		return nil
	}
	single, err := img.single()
	if err != nil {
		return &driver.Error{Op: "read the built image", Detail: b.access.Redact(err.Error()), Err: err}
	}
	config, err := single.ConfigFile()
	if err != nil {
		return &driver.Error{Op: "read the built image", Detail: b.access.Redact(err.Error()), Err: err}
	}
	wrongOS := config.OS != "" && config.OS != want.OS
	wrongArchitecture := config.Architecture != "" && config.Architecture != want.Architecture
	if wrongOS || wrongArchitecture {
		return driver.Invalid("/build/platform",
			fmt.Sprintf("the image is for %s/%s, not for %s; nothing was pushed", config.OS, config.Architecture, b.spec.Build.Platform),
			"take --platform out of the Dockerfile's FROM, or install docker buildx with emulation (docker/setup-qemu-action, docker/setup-buildx-action)")
	}
	return nil
}
