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
	// hashMetadata is the key of the metadata that holds the SHA-256 of an object's content, in hexadecimal digits.
	hashMetadata = "gitopsctr-sha256"
	// rulesMetadata is the key of the metadata on index.html that holds the fingerprint of the header rules of the last upload.
	rulesMetadata = "gitopsctr-headers"
	// parallel limits the concurrent requests to the bucket.
	parallel = 16
	// multipartSize is the size in bytes from which a file is uploaded in parts. Smaller files bypass the transfer manager,
	// because it allocates a buffer of a whole part for each file, however small.
	multipartSize = 16 << 20
	// progressInterval is the interval between progress lines of an upload.
	progressInterval = 10 * time.Second
)

// An object is an entry of the bucket.
type object struct {
	Key  string
	Size int64
	// etag is set in the listing of the bucket. For most objects it is the MD5 of the content.
	etag string
}

// list returns all objects of the bucket.
func (s *session) list(ctx context.Context) (all []object, err error) {
	listing := s3.NewListObjectsV2Paginator(s.s3, &s3.ListObjectsV2Input{Bucket: &s.spec.Inputs.Bucket})
	for listing.HasMorePages() {
		page, err := listing.NextPage(ctx)
		if err != nil {
			return nil, s.awsError("list the bucket "+s.spec.Inputs.Bucket, err)
		}
		for _, o := range page.Contents {
			all = append(all, object{aws.ToString(o.Key), aws.ToInt64(o.Size), strings.Trim(aws.ToString(o.ETag), `"`)})
		}
	}
	return all, nil
}

// upload uploads the new and changed files stage by stage, so that assets arrive before the pages that refer to them.
func (s *session) upload(ctx context.Context, d difference) error {
	files := slices.Concat(d.added, d.changed)
	s.access.Logf("SYNC    s3://%s: %d to add, %d to change, %d the same, %d to remove", s.spec.Inputs.Bucket, len(d.added), len(d.changed),
		len(d.same), len(d.removed))
	client := transfermanager.New(s.s3, func(o *transfermanager.Options) {
		o.Concurrency = 4
		o.RequestChecksumCalculation = s.aws.RequestChecksumCalculation
	})
	progress := &progress{logf: s.access.Logf, files: len(files), lastLine: time.Now()}
	for current := range stageCount {
		group, ctx := errgroup.WithContext(ctx)
		group.SetLimit(parallel / 2)
		for _, f := range files {
			if f.stage() != current {
				continue
			}
			group.Go(func() error {
				if err := s.put(ctx, client, f); err != nil {
					return err
				}
				progress.done(f)
				return nil
			})
		}
		if err := group.Wait(); err != nil {
			return err
		}
	}
	return nil
}

// put uploads one file with its headers and metadata.
func (s *session) put(ctx context.Context, client *transfermanager.Client, f file) error {
	content, err := s.files.Open(f.Key)
	if err != nil {
		return &driver.Error{Op: "upload " + f.Key, Detail: err.Error(), Err: err}
	}
	defer func() { _ = content.Close() }()
	headers := s.spec.Headers.of(f.Key)
	metadata := map[string]string{hashMetadata: f.SHA256}
	if f.stage() == stageIndex {
		metadata[rulesMetadata] = s.spec.Headers.fingerprint()
	}
	var cacheControl *string
	if headers.CacheControl != "" {
		cacheControl = &headers.CacheControl
	}
	if f.Size < multipartSize {
		_, err = s.s3.PutObject(ctx, &s3.PutObjectInput{
			Bucket: &s.spec.Inputs.Bucket, Key: &f.Key, Body: content, ContentLength: &f.Size, ContentType: &headers.ContentType,
			CacheControl: cacheControl, Metadata: metadata,
		})
	} else {
		_, err = client.UploadObject(ctx, &transfermanager.UploadObjectInput{
			Bucket: &s.spec.Inputs.Bucket, Key: &f.Key, Body: content, ContentType: &headers.ContentType,
			CacheControl: cacheControl, Metadata: metadata,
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

	mu        sync.Mutex
	doneFiles int
	doneBytes int64
	lastLine  time.Time
}

// done counts an uploaded file. It logs a line after the last file, and otherwise at most once per progressInterval.
func (p *progress) done(f file) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.doneFiles++
	p.doneBytes += f.Size
	if time.Since(p.lastLine) >= progressInterval || p.doneFiles == p.files {
		p.lastLine = time.Now()
		p.logf("UPLOAD  %d of %d files, %s", p.doneFiles, p.files, bytesText(p.doneBytes))
	}
}

// maxDeleteBatch is the number of objects that S3 deletes in one request.
const maxDeleteBatch = 1000

// remove deletes objects from the bucket, in batches.
func (s *session) remove(ctx context.Context, objects []object) error {
	for batch := range slices.Chunk(objects, maxDeleteBatch) {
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
		s.access.Logf("REMOVE  %d objects", len(batch))
	}
	return nil
}
