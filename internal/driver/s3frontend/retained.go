package s3frontend

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

// A page that is open during a deployment loads the old release's assets later, so they stay in the bucket. A list in the bucket
// tells them from drift. Only a new release adds or expires entries, so time alone never changes a plan or a drift check.
//
// The list does not prove ownership: it also has foreign assets, such as those of the site that was in the bucket before the Unit.

const (
	retainedName      = ".gitopsctr-retained.json"
	defaultKeepAssets = 7 * 24 * time.Hour
	maxRetainedSize   = 64 << 20
)

// retained holds the time at which each retained asset was superseded, by key.
type retained map[string]time.Time

// retain moves the objects that stay from d.removed to d.kept.
func (s *session) retain(ctx context.Context, d *difference) (err error) {
	if i := slices.IndexFunc(d.removed, func(o object) bool { return o.Key == retainedName }); i >= 0 {
		d.removed = slices.Delete(d.removed, i, i+1)
		if d.listed, err = s.readRetained(ctx); err != nil {
			return err
		}
	}
	newRelease := s.spec.Digest == "" || document.As[result](s.unit.Previous).Published.ArtifactDigest != s.spec.Digest
	now, period := time.Now().UTC().Truncate(time.Second), s.spec.keepAssets()
	d.kept = retained{}
	d.removed = slices.DeleteFunc(d.removed, func(o object) bool {
		since, keep := d.listed[o.Key]
		if !keep && newRelease {
			since, keep = now, s.isAsset(o.Key)
		}
		if keep = keep && period > 0 && (!newRelease || now.Sub(since) < period); keep {
			d.kept[o.Key] = since
		}
		return keep
	})
	return nil
}

// isAsset reports whether a page of an earlier release may still load a file. Pages, documents and workers go at once.
func (s *session) isAsset(key string) bool {
	return !isPage(key) && !isWorker(key) && (strings.HasPrefix(key, "assets/") || hasContentHash(key) ||
		slices.Contains([]string{".js", ".mjs", ".css", ".wasm"}, path.Ext(key)) ||
		strings.Contains(s.spec.Headers.of(key).CacheControl, "immutable"))
}

// readRetained never returns nil without an error. A damaged list protects nothing.
func (s *session) readRetained(ctx context.Context) (retained, error) {
	o, err := s.s3.GetObject(ctx, &s3.GetObjectInput{Bucket: &s.spec.Inputs.Bucket, Key: aws.String(retainedName)})
	if err != nil {
		return nil, s.awsError("read "+retainedName, err)
	}
	defer func() { _ = o.Body.Close() }()
	data, err := io.ReadAll(io.LimitReader(o.Body, maxRetainedSize))
	if err != nil {
		return nil, s.awsError("read "+retainedName, err)
	}
	var list retained
	if json.Unmarshal(data, &list) != nil || list == nil {
		s.logf("WARN    %s is damaged and is ignored", retainedName)
		list = retained{}
	}
	return list, nil
}

// writeRetained updates the list in the bucket.
func (s *session) writeRetained(ctx context.Context, d difference) error {
	if len(d.kept) == 0 {
		if d.listed == nil {
			return nil
		}
		return s.remove(ctx, []object{{Key: retainedName}})
	}
	s.logf("KEEP    %s", d.keptText())
	if maps.EqualFunc(d.kept, d.listed, time.Time.Equal) {
		return nil
	}
	data, err := json.Marshal(d.kept)
	if err == nil {
		_, err = s.s3.PutObject(ctx, &s3.PutObjectInput{Bucket: &s.spec.Inputs.Bucket, Key: aws.String(retainedName),
			Body: bytes.NewReader(data), ContentType: aws.String("application/json"), CacheControl: aws.String("no-store")})
	}
	if err != nil {
		return s.awsError("write "+retainedName, err)
	}
	return nil
}
