package s3frontend

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/feature/s3/transfermanager"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"golang.org/x/sync/errgroup"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

const (
	// hashKey is the metadata that holds the SHA-256 of an object's content, in hexadecimal digits.
	hashKey = "gitopsctr-sha256"
	// rulesKey is the metadata of the index that identifies the header rules that the files were uploaded with.
	rulesKey = "gitopsctr-headers"
	// parallel is how many requests to the bucket are under way at the same time.
	parallel = 16
	// multipartSize is the size in bytes from which a file is uploaded in parts. The transfer manager takes a buffer of a whole part for
	// each file, however small, so it gets the large ones only.
	multipartSize = 16 << 20
	// progressTime is the interval between progress lines of an upload.
	progressTime = 10 * time.Second
)

// An object is an entry of the bucket.
type object struct {
	Key  string
	Size int64
}

// A listed object is one as the bucket's listing has it.
type listed struct {
	object
	etag string
}

// list lists the bucket. The ETag is the MD5 of most objects.
func (s *session) list(ctx context.Context) (all []listed, err error) {
	listing := s3.NewListObjectsV2Paginator(s.s3, &s3.ListObjectsV2Input{Bucket: &s.spec.Inputs.Bucket})
	for listing.HasMorePages() {
		page, err := listing.NextPage(ctx)
		if err != nil {
			return nil, s.awsError("list the bucket "+s.spec.Inputs.Bucket, err)
		}
		for _, o := range page.Contents {
			all = append(all, listed{object{aws.ToString(o.Key), aws.ToInt64(o.Size)}, strings.Trim(aws.ToString(o.ETag), `"`)})
		}
	}
	return all, nil
}

// upload uploads new and changed files, assets before the pages that refer to them.
func (s *session) upload(ctx context.Context, d difference) error {
	files := slices.Concat(d.added, d.changed)
	s.logf("SYNC    s3://%s: %d to add, %d to change, %d the same, %d to remove", s.spec.Inputs.Bucket, len(d.added), len(d.changed),
		len(d.same), len(d.removed))
	client := transfermanager.New(s.s3, func(o *transfermanager.Options) {
		o.Concurrency = 4
		o.RequestChecksumCalculation = s.aws.RequestChecksumCalculation
	})
	progress := &progress{logf: s.logf, files: len(files), last: time.Now()}
	for now := range stages {
		group, ctx := errgroup.WithContext(ctx)
		group.SetLimit(parallel / 2)
		for _, f := range files {
			if f.stage() == now {
				group.Go(func() error {
					if err := s.put(ctx, client, f); err != nil {
						return err
					}
					progress.done(f)
					return nil
				})
			}
		}
		if err := group.Wait(); err != nil {
			return err
		}
	}
	return nil
}

func (s *session) put(ctx context.Context, client *transfermanager.Client, f file) error {
	content, err := s.files.Open(f.Key)
	if err != nil {
		return &driver.Error{Op: "upload " + f.Key, Detail: err.Error(), Err: err}
	}
	defer func() { _ = content.Close() }()
	h, metadata := s.spec.Headers.of(f.Key), map[string]string{hashKey: f.SHA256}
	if f.stage() == index {
		metadata[rulesKey] = s.spec.Headers.fingerprint()
	}
	kind := &h.ContentType
	var control *string
	if h.CacheControl != "" {
		control = &h.CacheControl
	}
	if f.Size < multipartSize {
		_, err = s.s3.PutObject(ctx, &s3.PutObjectInput{
			Bucket: &s.spec.Inputs.Bucket, Key: &f.Key, Body: content, ContentLength: &f.Size, ContentType: kind,
			CacheControl: control, Metadata: metadata,
		})
	} else {
		_, err = client.UploadObject(ctx, &transfermanager.UploadObjectInput{
			Bucket: &s.spec.Inputs.Bucket, Key: &f.Key, Body: content, ContentType: kind, CacheControl: control, Metadata: metadata,
		})
	}
	if err != nil {
		return s.awsError("upload "+f.Key+" to s3://"+s.spec.Inputs.Bucket, err)
	}
	return nil
}

// A progress logs the progress of a long upload.
type progress struct {
	logf  func(string, ...any)
	files int

	mu      sync.Mutex
	count   int
	uploads int64
	last    time.Time
}

func (p *progress) done(f file) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.count++
	p.uploads += f.Size
	if time.Since(p.last) >= progressTime || p.count == p.files {
		p.last = time.Now()
		p.logf("UPLOAD  %d of %d files, %s", p.count, p.files, bytesText(p.uploads))
	}
}

// maxDelete is how many objects S3 removes at once.
const maxDelete = 1000

// remove removes objects from the bucket.
func (s *session) remove(ctx context.Context, objects []object) error {
	for batch := range slices.Chunk(objects, maxDelete) {
		ids := make([]types.ObjectIdentifier, len(batch))
		for i := range batch {
			ids[i].Key = &batch[i].Key
		}
		out, err := s.s3.DeleteObjects(ctx, &s3.DeleteObjectsInput{Bucket: &s.spec.Inputs.Bucket,
			Delete: &types.Delete{Objects: ids, Quiet: aws.Bool(true)}})
		if err != nil {
			return s.awsError("remove what is not needed any more from s3://"+s.spec.Inputs.Bucket, err)
		}
		if len(out.Errors) > 0 {
			e := out.Errors[0]
			return &driver.Error{
				Op: "remove what is not needed any more from s3://" + s.spec.Inputs.Bucket,
				Detail: s.access.Redact(fmt.Sprintf("%d objects stay, the first is %s: %s: %s", len(out.Errors),
					aws.ToString(e.Key), aws.ToString(e.Code), aws.ToString(e.Message))),
				Fix: "allow the job's role to call s3:DeleteObject on the bucket, and run again",
			}
		}
		s.logf("REMOVE  %d objects", len(batch))
	}
	return nil
}
