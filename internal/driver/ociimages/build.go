package ociimages

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/tarball"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A builder is a way of the docker command to make an image. Both build the same.
type builder struct {
	// name identifies the builder in messages.
	name  string
	build func(context.Context) (*image, error)
}

// build builds the image with the best available builder. It publishes nothing.
func (s *session) build(ctx context.Context) (*image, error) {
	file, err := s.prepare(ctx)
	if err != nil {
		return nil, err
	}
	if err := s.redactSecrets(s.settings); err != nil {
		return nil, err
	}
	if s.unit.Unlike != nil {
		for _, difference := range s.unit.Unlike() {
			s.logf("NOTE    unlike in a checkout of git, %s", difference)
		}
	}
	if s.settings.lacksCacheToken(s.env()) {
		s.logf("WARN    buildx skips the type=gha cache without the runner's token; use the host variant of the Action with driver-env: %s", cacheVariables)
	}
	b := s.builder(ctx, file)
	s.logf("BUILD   %s for %s with %s", s.spec.Build.Dockerfile, s.spec.Build.Platform, b.name)
	i, err := b.build(ctx)
	if err != nil {
		return nil, s.explainBuild(err)
	}
	return i, s.checkPlatform(i)
}

// prepare completes the checkout, and returns the Dockerfile's path on disk. No file that the Docker client reads may be a link out
// of the source.
func (s *session) prepare(ctx context.Context) (string, error) {
	if s.unit.Prepare != nil {
		if err := s.unit.Prepare(ctx); err != nil {
			return "", err
		}
	}
	root, err := os.OpenRoot(s.unit.SourceDir)
	if err != nil {
		return "", &driver.Error{Op: "open the source", Detail: err.Error(), Err: err}
	}
	defer func() { _ = root.Close() }()
	info, err := root.Stat(s.spec.Build.Dockerfile)
	if err != nil || !info.Mode().IsRegular() {
		return "", noDockerfile(s.spec.Build.Dockerfile)
	}
	files := s.spec.Build.files()
	if info, err := root.Stat(files.context); err != nil || !info.IsDir() {
		return "", noContext(files.context)
	}
	for _, ignore := range files.companions() {
		if _, err := root.Stat(ignore); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", driver.Invalid("/build/dockerfile", fmt.Sprintf("%s cannot be read: %v", ignore, err),
				"replace the link with its target")
		}
	}
	return filepath.Join(s.unit.SourceDir, s.spec.Build.Dockerfile), nil
}

func noDockerfile(file string) *driver.Error {
	return &driver.Error{Op: "spec/build/dockerfile", Pointer: "/build/dockerfile", Detail: fmt.Sprintf("the source has no file %q", file),
		Fix: "correct the path, which is relative to the root of the repository, or add the file"}
}

func noContext(dir string) *driver.Error {
	return &driver.Error{Op: "spec/build/context", Pointer: "/build/context", Detail: fmt.Sprintf("the source has no directory %q", dir),
		Fix: "correct the path, which is relative to the root of the repository"}
}

// contextDir returns the build context's path on disk.
func (s *session) contextDir() string {
	return filepath.Join(s.unit.SourceDir, s.spec.Build.files().context)
}

// common returns the options for both builders. The labels record the origin, which is checked before the image is copied.
func (s *session) common(buildx bool) []string {
	args := []string{"--platform", s.spec.Build.Platform}
	if s.unit.Rebuild {
		args = append(args, "--pull", "--no-cache")
	}
	own := s.read(s.spec.Build.Dockerfile)
	for _, l := range []struct{ key, value string }{
		{hashLabel, s.spec.Source.InputHash}, {"org.opencontainers.image.revision", s.spec.Source.Revision},
		{"org.opencontainers.image.source", s.unit.Repository},
	} {
		if l.value != "" && !bytes.Contains(own, []byte(l.key)) { // an author's own label stays
			args = append(args, "--label", l.key+"="+l.value)
		}
	}
	return append(args, s.settings.options(buildx)...)
}

// read returns a file of the source, or nil. The build reports unreadable files.
func (s *session) read(name string) []byte {
	root, err := os.OpenRoot(s.unit.SourceDir)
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

// builder prefers BuildKit with an OCI layout, which needs no copy in the engine and keeps the exact manifest. It falls back to the
// engine if buildx is missing or cannot write a layout, or if the user selects the classic builder.
func (s *session) builder(ctx context.Context, file string) builder {
	engine := builder{"docker build", func(ctx context.Context) (*image, error) { return s.buildInEngine(ctx, file) }}
	if kit, ok := driver.Lookup(s.env(), "DOCKER_BUILDKIT"); ok {
		if on, err := strconv.ParseBool(kit); err == nil && !on {
			return engine
		}
	}
	d := s.driver
	d.kit.Lock()
	defer d.kit.Unlock()
	key := strings.Join(s.unit.Env, "\x00")
	if _, asked := d.kit.known[key]; !asked {
		found := s.findBuildKit(ctx)
		if ctx.Err() != nil {
			return engine // whose command will not start
		}
		if d.kit.known == nil {
			d.kit.known = map[string]buildKit{}
		}
		d.kit.known[key] = found
	}
	kit := d.kit.known[key]
	if !kit.layouts {
		return engine
	}
	return builder{"docker buildx", func(ctx context.Context) (*image,
		error) {
		return s.buildLayout(ctx, file, kit.version, kit.inspected)
	}}
}

// A buildKit caches the features of Docker's BuildKit for a run.
type buildKit struct {
	// layouts reports that it can write OCI layouts.
	layouts            bool
	version, inspected string
}

func (s *session) findBuildKit(ctx context.Context) (k buildKit) {
	var ok bool
	if k.version, ok = s.query(ctx, "buildx", "version"); !ok {
		return k
	}
	if k.inspected, ok = s.query(ctx, "buildx", "inspect"); !ok {
		return k
	}
	k.layouts = true
	if kind := driverLine.FindStringSubmatch(k.inspected); kind == nil || kind[1] == "docker" {
		// The engine's own BuildKit writes layouts only when the engine keeps its images in containerd.
		status, ok := s.query(ctx, "info", "--format", "{{json .DriverStatus}}")
		k.layouts = ok && strings.Contains(status, "io.containerd.snapshotter")
	}
	return k
}

var (
	driverLine    = regexp.MustCompile(`(?m)^Driver:\s*(\S+)`)
	buildxVersion = regexp.MustCompile(`\bv0\.(\d+)\.`)
	// kitVersion matches the version of the builder behind buildx.
	kitVersion = regexp.MustCompile(`(?m)^\s*BuildKit(?: version)?:\s*v0\.(\d+)\.`)
)

// rewritesTimes reports whether a builder can rewrite file timestamps, as BuildKit 0.13 and later do.
func rewritesTimes(inspected string) bool {
	found := kitVersion.FindStringSubmatch(inspected)
	if found == nil {
		return false
	}
	minor, err := strconv.Atoi(found[1])
	return err == nil && minor >= 13
}

// buildLayout builds with BuildKit into an OCI layout. Attestations would make the digest differ from build to build.
func (s *session) buildLayout(ctx context.Context, file, version, inspected string) (*image, error) {
	archive := s.temp("layout.tar")
	args := append([]string{"buildx", "build"}, s.common(true)...)
	if v := buildxVersion.FindStringSubmatch(version); v == nil || len(v[1]) > 1 {
		args = append(args, "--provenance=false", "--sbom=false") // older ones make none and refuse the flags
	}
	output := "type=oci,"
	// buildx passes SOURCE_DATE_EPOCH as a build argument, and a new value invalidates the cache from the first WORKDIR on. The
	// commit's time therefore goes only to the exporter.
	epoch := s.jobTime(fixedTime)
	if rewritesTimes(inspected) {
		output += "rewrite-timestamp=true,"
		if !s.sourceTime().Equal(epoch) {
			output += fmt.Sprintf("source-date-epoch=%d,", s.sourceTime().Unix())
		}
	}
	args = append(args, "--output", output+"dest="+archive, "--file", file, s.contextDir())
	c := s.command("docker buildx build", "docker", args...)
	c.Env = slices.Concat(c.Env, []string{fmt.Sprintf("SOURCE_DATE_EPOCH=%d", epoch.Unix())})
	if err := s.runBuild(ctx, c); err != nil {
		return nil, err
	}
	i, err := readLayout(archive, s.temp("layout"))
	if err != nil {
		return nil, &driver.Error{Op: "read the built image", Detail: err.Error(), Err: err}
	}
	return i, nil
}

// buildInEngine runs docker build and exports the image. The tagged image stays in the engine as a cache.
func (s *session) buildInEngine(ctx context.Context, file string) (*image, error) {
	c := s.command("docker build", "docker", append(append([]string{"build"}, s.common(false)...), "--file", file, "--tag",
		s.spec.Local, s.contextDir())...)
	err := s.runBuild(ctx, c)
	for again := 0; again < 5 && lostSibling(err) && ctx.Err() == nil; again++ {
		_, _ = fmt.Fprintln(s.unit.Log, "An image was removed from the engine during the build; building again.")
		err = s.runBuild(ctx, c)
	}
	if err != nil {
		return nil, err
	}
	archive := s.temp("archive.tar")
	if err := s.command("docker save", "docker", "save", "--output", archive, s.spec.Local).Run(ctx); err != nil {
		return nil, err
	}
	built, err := tarball.ImageFromPath(archive, nil)
	if err == nil {
		built, err = timeless(built, s.sourceTime())
	}
	if err == nil {
		built, err = s.portable(ctx, built)
	}
	if err != nil {
		return nil, &driver.Error{Op: "read the built image", Detail: err.Error(), Err: err}
	}
	return &image{content: built, single: func() (v1.Image, error) { return built, nil }, archive: archive}, nil
}

// lostSibling reports whether a build failed because an unrelated image was removed while the classic builder searched its cache.
func lostSibling(err error) bool {
	var e *driver.Error
	return errors.As(err, &e) && strings.Contains(e.Detail, `unable to find image "sha256:`)
}

// command is one of a tool that is shown in the transcript.
func (s *session) command(name, tool string, args ...string) driver.Command {
	o := s.driver.options
	return driver.Command{
		Name: name, Path: tool, Args: args, Dir: s.unit.SourceDir, Env: s.env(), Log: s.access.Secrets().Writer(s.unit.Log), Mask: o.Mask,
		Grace: o.Timeouts.Grace, Install: "install " + tool,
	}
}

// query runs a read-only docker command. ok is false if it fails.
func (s *session) query(ctx context.Context, args ...string) (answer string, ok bool) {
	var out bytes.Buffer
	c := s.command("docker "+args[0], "docker", args...)
	c.Log, c.Stdout, c.ReadOnly = io.Discard, &out, true
	err := c.Run(ctx)
	return out.String(), err == nil
}

func (s *session) temp(name string) string { return filepath.Join(s.unit.TempDir, name) }
