package s3frontend

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"golang.org/x/sync/errgroup"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/awsconfig"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/bundle"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// A session is one operation on one Unit: the bundle's files on disk, and access to the bucket.
type session struct {
	driver *Driver
	unit   driver.Unit
	spec   spec
	access *registry.Session
	aws    aws.Config
	s3     *s3.Client
	files  *os.Root
}

func (d *Driver) newSession(u driver.Unit, spec spec) *session {
	return &session{driver: d, unit: u, spec: spec, access: d.registry.WithEnv(u.Env).Open(spec.Pull.Credentials.ECR())}
}

// compareRelease is compare for a release, which also finds the foreign objects.
func (d *Driver) compareRelease(ctx context.Context, u driver.Unit, spec spec) (*session, difference, error) {
	s, diff, err := d.compare(ctx, u, spec)
	if err != nil {
		return s, diff, err
	}
	diff.foreign, err = s.foreign(ctx, diff.removed)
	return s, diff, err
}

// compare pulls the bundle if it is known, lists the bucket and returns their difference. Close the session even after an error.
func (d *Driver) compare(ctx context.Context, u driver.Unit, spec spec) (*session, difference, error) {
	s := d.newSession(u, spec)
	if err := s.openAWS(ctx); err != nil {
		return s, difference{}, err
	}
	var site []file
	var objects []listed
	group, both := errgroup.WithContext(ctx)
	if spec.Inputs.Bundle != "" {
		group.Go(func() (err error) { site, err = s.pull(both); return err })
	}
	group.Go(func() (err error) { objects, err = s.list(both); return err })
	if err := group.Wait(); err != nil {
		return s, difference{}, err
	}
	diff, err := s.differ(ctx, site, objects)
	return s, diff, err
}

func (s *session) close() {
	if s.files != nil {
		_ = s.files.Close()
	}
}

// logf logs one line.
func (s *session) logf(format string, args ...any) {
	_, _ = fmt.Fprintln(s.unit.Log, s.access.Redact(fmt.Sprintf(format, args...))) // a transcript that is full must not stop the work
}

// transcribe logs a string and returns it.
func (s *session) transcribe(text string) string {
	for line := range strings.Lines(text) {
		s.logf("%s", strings.TrimSuffix(line, "\n"))
	}
	return s.access.Redact(text)
}

func (s *session) openAWS(ctx context.Context) (err error) {
	load := s.driver.options.AWS
	if load == nil {
		load = func(ctx context.Context, _ string) (aws.Config, error) {
			return awsconfig.Load(ctx, s.unit.Env.Apply(s.driver.options.Env))
		}
	}
	if s.aws, err = load(ctx, ""); err != nil {
		return s.awsError("read the AWS configuration", err)
	}
	if s.aws.Region == "" {
		return &driver.Error{Op: "read the AWS configuration", Detail: "it names no region",
			Fix: "set AWS_REGION to the region of the bucket"}
	}
	s.s3 = s3.NewFromConfig(s.aws, func(o *s3.Options) {
		// Servers other than Amazon's rarely have a host name for each bucket.
		o.UsePathStyle = o.BaseEndpoint != nil
		o.DisableLogOutputChecksumValidationSkipped = true // the SDK would write to stderr
	})
	return nil
}

// pull brings the bundle onto the disk, adds the runtime configuration, and lists the files.
func (s *session) pull(ctx context.Context) ([]file, error) {
	r := s.spec.Repository
	if err := s.access.LogIn(ctx, []registry.Repository{r}, func(line string) { s.logf("%s", line) })[r.Text]; err != nil {
		return nil, err
	}
	found, err := bundle.Find(ctx, s.access, r, s.spec.Digest)
	if err != nil {
		return nil, err
	}
	work, err := os.MkdirTemp(s.unit.TempDir, "gitopsctr-frontend-deploy-")
	if err != nil {
		return nil, &driver.Error{Op: "extract the bundle", Detail: err.Error(), Err: err}
	}
	archive, into := filepath.Join(work, bundle.ArchiveName), filepath.Join(work, "distribution")
	s.logf("PULL    %s, %d bytes", s.spec.Inputs.Bundle, found.Size())
	if err := found.Pull(ctx, archive); err != nil {
		return nil, err
	}
	fail := func(err error) ([]file, error) {
		return nil, &driver.Error{Op: "extract the bundle " + s.spec.Inputs.Bundle, Detail: err.Error(),
			Fix: "build the bundle again; nothing was published", Err: err}
	}
	if err := os.Mkdir(into, 0o700); err != nil {
		return fail(err)
	}
	if s.files, err = os.OpenRoot(into); err != nil {
		return fail(err)
	}
	if err := bundle.Unpack(ctx, archive, s.files, bundle.DefaultLimits()); err != nil {
		return fail(err)
	}
	if err := os.Remove(archive); err != nil {
		return fail(err)
	}
	if config := s.spec.Inputs.Runtime; config != nil {
		if err := s.files.WriteFile(runtimeName, document.EncodeJSON(config), 0o600); err != nil {
			return fail(err)
		}
	}
	if info, err := s.files.Stat(indexName); err != nil || !info.Mode().IsRegular() {
		return fail(fmt.Errorf("it has no %s", indexName))
	}
	site, err := listFiles(ctx, s.files)
	if err != nil {
		return fail(err)
	}
	return site, nil
}
