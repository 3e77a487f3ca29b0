package s3frontend

import (
	"cmp"
	"context"
	"fmt"
	"path"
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

// A difference lists the changes of a publication, sorted by key.
type difference struct {
	added, changed, same []file
	removed              []object
}

// list lists the bucket. The ETag is the MD5 of most objects.
func (s *session) list(ctx context.Context) (all []listed, err error) {
	pages := s3.NewListObjectsV2Paginator(s.s3, &s3.ListObjectsV2Input{Bucket: &s.spec.Inputs.Bucket})
	for pages.HasMorePages() {
		page, err := pages.NextPage(ctx)
		if err != nil {
			return nil, s.awsError("list the bucket "+s.spec.Inputs.Bucket, err)
		}
		for _, o := range page.Contents {
			all = append(all, listed{object{aws.ToString(o.Key), aws.ToInt64(o.Size)}, strings.Trim(aws.ToString(o.ETag), `"`)})
		}
	}
	return all, nil
}

// differ compares the site with the bucket. It requests an object only if the listing lacks its MD5, as for multipart uploads and KMS.
func (s *session) differ(ctx context.Context, site []file, objects []listed) (d difference, err error) {
	wanted := make(map[string]file, len(site))
	for _, f := range site {
		wanted[f.Key] = f
	}
	var unsure []file
	for _, o := range objects {
		f, ok := wanted[o.Key]
		delete(wanted, o.Key)
		switch {
		case !ok:
			d.removed = append(d.removed, o.object)
		case o.Size != f.Size:
			d.changed = append(d.changed, f)
		case f.stage() < index && o.etag == f.MD5:
			d.same = append(d.same, f)
		default: // of the index and the runtime configuration the headers matter too
			unsure = append(unsure, f)
		}
	}
	for _, f := range wanted {
		d.added = append(d.added, f)
	}
	if err := s.headObjects(ctx, unsure, &d); err != nil {
		return d, err
	}
	for _, list := range [][]file{d.added, d.changed, d.same} {
		slices.SortFunc(list, func(a, b file) int { return cmp.Compare(a.Key, b.Key) })
	}
	slices.SortFunc(d.removed, func(a, b object) int { return cmp.Compare(a.Key, b.Key) })
	return d, nil
}

// headObjects compares the files for which the listing is not enough.
func (s *session) headObjects(ctx context.Context, unsure []file, d *difference) error {
	var mu sync.Mutex
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallel)
	for _, f := range unsure {
		group.Go(func() error {
			o, err := s.s3.HeadObject(ctx, &s3.HeadObjectInput{Bucket: &s.spec.Inputs.Bucket, Key: &f.Key})
			if err != nil && !hasCode(err, "NotFound", "NoSuchKey") {
				return s.awsError("look at "+f.Key, err)
			}
			same := err == nil && (o.Metadata[hashKey] == f.SHA256 || strings.Trim(aws.ToString(o.ETag), `"`) == f.MD5) &&
				(f.stage() < index || aws.ToString(o.CacheControl) == f.cacheControl() && aws.ToString(o.ContentType) == f.contentType())
			mu.Lock()
			defer mu.Unlock()
			if same {
				d.same = append(d.same, f)
			} else {
				d.changed = append(d.changed, f)
			}
			return nil
		})
	}
	return group.Wait()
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
	kind, metadata := aws.String(f.contentType()), map[string]string{hashKey: f.SHA256}
	var control *string
	if c := f.cacheControl(); c != "" {
		control = &c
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

// present returns the site's objects in the bucket: the index, and the rest.
func (d difference) present() (pages, rest []object) {
	for _, f := range slices.Concat(d.same, d.changed) {
		if o := (object{f.Key, f.Size}); f.stage() == index {
			pages = append(pages, o)
		} else {
			rest = append(rest, o)
		}
	}
	return pages, rest
}

// shown is how many changes of each action a plan lists.
const shown = 100

func (d difference) changes(bucket string) driver.Changes {
	c := driver.Changes{Create: len(d.added), Update: len(d.changed), Destroy: len(d.removed)}
	add := func(action, key string) {
		c.Resources = append(c.Resources, driver.ResourceChange{Address: "s3://" + path.Join(bucket, key), Action: action})
	}
	for _, o := range first(d.removed) {
		add("destroy", o.Key)
	}
	for _, f := range first(d.changed) {
		add("update", f.Key)
	}
	for _, f := range first(d.added) {
		add("create", f.Key)
	}
	return c
}

func first[T any](list []T) []T { return list[:min(len(list), shown)] }

// text describes the changes for a plan.
func (d difference) text(spec spec) string {
	if len(d.added)+len(d.changed)+len(d.removed) == 0 {
		return fmt.Sprintf("s3://%s holds exactly %s and its runtime configuration.\n", spec.Inputs.Bucket, spec.Inputs.Bundle)
	}
	var b strings.Builder
	fmt.Fprintf(&b, "Publication of %s to s3://%s:\n", spec.Inputs.Bundle, spec.Inputs.Bucket)
	line := func(sign, key string, size int64) { fmt.Fprintf(&b, "  %s %q (%s)\n", sign, key, bytesText(size)) }
	more := func(all int) {
		if all > shown {
			fmt.Fprintf(&b, "    and %d more\n", all-shown)
		}
	}
	for _, part := range []struct {
		sign  string
		files []file
	}{{"+", d.added}, {"~", d.changed}} {
		for _, f := range first(part.files) {
			line(part.sign, f.Key, f.Size)
		}
		more(len(part.files))
	}
	for _, o := range first(d.removed) {
		line("-", o.Key, o.Size)
	}
	more(len(d.removed))
	fmt.Fprintf(&b, "  %d files stay as they are; the paths /* of CloudFront distribution %s are invalidated\n",
		len(d.same), spec.Inputs.Distribution)
	return b.String()
}
