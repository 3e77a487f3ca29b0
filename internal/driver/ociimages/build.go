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

// A builder is a way of the docker command to make an image. Both build the same: the source's root is the context.
type builder struct {
	// name says to people what builds.
	name  string
	build func(context.Context) (*image, error)
}

// build builds the image with the best builder that there is. It publishes nothing.
func (s *session) build(ctx context.Context) (*image, error) {
	file, err := s.dockerfile()
	if err != nil {
		return nil, err
	}
	if err := s.hideSecrets(s.settings); err != nil {
		return nil, err
	}
	if s.unit.Unlike != nil {
		for _, difference := range s.unit.Unlike() {
			s.say("NOTE    unlike in a checkout of git, %s", difference)
		}
	}
	if s.settings.lacksCacheToken(s.env()) {
		s.say("WARN    buildx skips the type=gha cache without the runner's token; use the host variant of the Action with driver-env: %s", cacheVariables)
	}
	b := s.builder(ctx, file)
	s.say("BUILD   %s for %s with %s", s.spec.Build.Dockerfile, s.spec.Build.Platform, b.name)
	i, err := b.build(ctx)
	if err != nil {
		return nil, s.explainBuild(err)
	}
	return i, s.checkPlatform(i)
}

// dockerfile is the path of the Dockerfile on disk. The source may hold links that lead out of it, which mean something in an image only:
// none of what docker reads here itself may be one.
func (s *session) dockerfile() (string, error) {
	root, err := os.OpenRoot(s.unit.SourceDir)
	if err != nil {
		return "", &driver.Error{Op: "open the source", Detail: err.Error(), Err: err}
	}
	defer func() { _ = root.Close() }()
	info, err := root.Stat(s.spec.Build.Dockerfile)
	if err != nil || !info.Mode().IsRegular() {
		return "", noDockerfile(s.spec.Build.Dockerfile)
	}
	for _, ignore := range []string{s.spec.Build.Dockerfile + ".dockerignore", ".dockerignore"} {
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

// common are the options of a build by either builder. The labels say where the image is from: they vouch for it when it is copied.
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

// read returns a file of the source, nil when it cannot be read: the build tells.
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

// builder chooses BuildKit with an OCI layout, which needs no copy in the engine and keeps the exact manifest, where the
// job has it. The plain engine takes over where there is no buildx, where its builder cannot write a layout, and where
// the user asks for the classic builder.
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

// A buildKit is what docker says of its BuildKit. It is asked once for all Units of a run.
type buildKit struct {
	// layouts tells that it can write OCI layouts.
	layouts            bool
	version, inspected string
}

func (s *session) findBuildKit(ctx context.Context) (k buildKit) {
	var ok bool
	if k.version, ok = s.ask(ctx, "buildx", "version"); !ok {
		return k
	}
	if k.inspected, ok = s.ask(ctx, "buildx", "inspect"); !ok {
		return k
	}
	k.layouts = true
	if kind := driverLine.FindStringSubmatch(k.inspected); kind == nil || kind[1] == "docker" {
		// The engine's own BuildKit writes layouts only when the engine keeps its images in containerd.
		status, ok := s.ask(ctx, "info", "--format", "{{json .DriverStatus}}")
		k.layouts = ok && strings.Contains(status, "io.containerd.snapshotter")
	}
	return k
}

var (
	driverLine    = regexp.MustCompile(`(?m)^Driver:\s*(\S+)`)
	buildxVersion = regexp.MustCompile(`\bv0\.(\d+)\.`)
	// kitVersion is that of the builder behind buildx.
	kitVersion = regexp.MustCompile(`(?m)^\s*BuildKit(?: version)?:\s*v0\.(\d+)\.`)
)

// rewritesTimes tells whether a builder can give the files that its steps write the time of the sources: BuildKit 0.13 and later.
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
	if rewritesTimes(inspected) {
		output += "rewrite-timestamp=true,"
	}
	args = append(args, "--output", output+"dest="+archive, "--file", file, s.unit.SourceDir)
	c := s.command("docker buildx build", "docker", args...)
	c.Env = slices.Concat(c.Env, []string{fmt.Sprintf("SOURCE_DATE_EPOCH=%d",
		s.sourceTime().Unix())}) // buildx makes a build argument of it
	if err := s.runBuild(ctx, c); err != nil {
		return nil, err
	}
	i, err := readLayout(archive, s.temp("layout"))
	if err != nil {
		return nil, &driver.Error{Op: "read the built image", Detail: err.Error(), Err: err}
	}
	return i, nil
}

// buildInEngine builds with docker build, by the classic builder or BuildKit as the caller's DOCKER_BUILDKIT says, and
// takes the image out of the engine. The tagged image stays there: it is the cache of the next build.
func (s *session) buildInEngine(ctx context.Context, file string) (*image, error) {
	c := s.command("docker build", "docker", append(append([]string{"build"}, s.common(false)...), "--file", file, "--tag",
		s.spec.Local, s.unit.SourceDir)...)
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

// lostSibling tells whether a build failed only because an image that has nothing to do with it was removed meanwhile: the classic
// builder looks for a cached layer among all images of the same base, and gives up when one of them vanishes.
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

// ask runs a docker command that only tells something; ok is false when it cannot.
func (s *session) ask(ctx context.Context, args ...string) (answer string, ok bool) {
	var out bytes.Buffer
	c := s.command("docker "+args[0], "docker", args...)
	c.Log, c.Stdout, c.ReadOnly = io.Discard, &out, true
	err := c.Run(ctx)
	return out.String(), err == nil
}

func (s *session) temp(name string) string { return filepath.Join(s.unit.TempDir, name) }
