package s3frontend

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"golang.org/x/sync/errgroup"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/bundle"
	"github.com/gitopsctr/gitopsctr/internal/driver/oci/registry"
)

// A session holds the state of one operation on one Unit: the bundle's files on disk, and the clients for the registry and the
// bucket.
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
	return &session{driver: d, unit: u, spec: spec, access: d.registry.OpenFor(u, spec.Pull.Credentials)}
}

// compareRelease calls compare, and also finds the foreign objects among those that the release would remove.
func (d *Driver) compareRelease(ctx context.Context, u driver.Unit, spec spec) (*session, difference, error) {
	s, diff, err := d.compare(ctx, u, spec)
	if err != nil {
		return s, diff, err
	}
	if diff.foreign, err = s.findForeign(ctx, diff.removed); err != nil {
		return s, diff, err
	}
	diff.overwritten, err = s.findOverwritten(ctx, diff)
	for _, o := range diff.overwritten {
		i := slices.IndexFunc(diff.changed, func(f file) bool { return f.Key == o.Key })
		diff.added = append(diff.added, diff.changed[i])
		diff.changed = slices.Delete(diff.changed, i, i+1)
	}
	slices.SortFunc(diff.added, byFileKey)
	return s, diff, err
}

// compare pulls the bundle if it is known, lists the bucket and returns their difference. Close the session even after an error.
func (d *Driver) compare(ctx context.Context, u driver.Unit, spec spec) (*session, difference, error) {
	s := d.newSession(u, spec)
	if err := s.openAWS(ctx); err != nil {
		return s, difference{}, err
	}
	var site []file
	var objects []object
	group, groupCtx := errgroup.WithContext(ctx)
	if spec.Inputs.Bundle != "" {
		group.Go(func() (err error) {
			site, err = s.pull(groupCtx)
			return err
		})
	}
	group.Go(func() (err error) {
		objects, err = s.list(groupCtx)
		return err
	})
	if err := group.Wait(); err != nil {
		return s, difference{}, err
	}
	diff, err := s.diff(ctx, site, objects)
	return s, diff, err
}

func (s *session) close() {
	if s.files != nil {
		_ = s.files.Close()
	}
}

// openAWS loads the Unit's AWS configuration and creates the S3 client.
func (s *session) openAWS(ctx context.Context) (err error) {
	if s.aws, err = s.access.AWS(ctx); err != nil {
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

// pull downloads and extracts the bundle, and returns the files of the site.
func (s *session) pull(ctx context.Context) ([]file, error) {
	r := s.spec.Repository
	if err := s.access.LogInTo(ctx, r, s.access.Log); err != nil {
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
	archive := filepath.Join(work, bundle.ArchiveName)
	s.access.Logf("PULL    %s, %d bytes", s.spec.Inputs.Bundle, found.Size())
	if err := found.Pull(ctx, archive); err != nil {
		return nil, err
	}
	site, err := s.extract(ctx, archive, filepath.Join(work, "distribution"))
	if err != nil {
		return nil, &driver.Error{Op: "extract the bundle " + s.spec.Inputs.Bundle, Detail: err.Error(),
			Fix: "build the bundle again; nothing was published", Err: err}
	}
	return site, nil
}

// extract unpacks the archive into a new directory, which becomes s.files, and deletes the archive. It adds the runtime configuration
// and returns the files of the site.
func (s *session) extract(ctx context.Context, archive, dir string) (site []file, err error) {
	if err := os.Mkdir(dir, 0o700); err != nil {
		return nil, err
	}
	if s.files, err = os.OpenRoot(dir); err != nil {
		return nil, err
	}
	if err := bundle.Unpack(ctx, archive, s.files, bundle.DefaultLimits()); err != nil {
		return nil, err
	}
	if err := os.Remove(archive); err != nil {
		return nil, err
	}
	if config := s.spec.Inputs.Runtime; config != nil {
		if err := s.files.WriteFile(runtimeName, document.EncodeJSON(config), 0o600); err != nil {
			return nil, err
		}
	}
	if info, err := s.files.Stat(indexName); err != nil || !info.Mode().IsRegular() {
		return nil, fmt.Errorf("it has no %s", indexName)
	}
	return listFiles(ctx, s.files)
}
