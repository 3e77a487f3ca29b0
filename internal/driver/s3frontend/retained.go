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
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A page that is open during a deployment may load assets of the old release later. These assets are therefore retained in the bucket
// for spec.keepAssets. A list in the bucket names them, so that they do not count as drift. Only a new release adds entries to the list
// or lets them expire, so the passing of time alone never changes a plan or a drift check.
//
// An entry does not prove that the Unit published the asset. The list also has foreign assets, such as those of a site that was in the
// bucket before the Unit.

const (
	retainedName      = ".gitopsctr-retained.json"
	defaultKeepAssets = 7 * 24 * time.Hour
	maxRetainedSize   = 64 << 20
)

// retained holds the time at which each retained asset was superseded, by key.
type retained map[string]time.Time

// retain moves the assets that must stay in the bucket from d.removed to d.kept. It also reads the bucket's list into
// d.storedList.
func (s *session) retain(ctx context.Context, d *difference) (err error) {
	if i := slices.IndexFunc(d.removed, func(o object) bool { return o.Key == retainedName }); i >= 0 {
		d.removed = slices.Delete(d.removed, i, i+1)
		if d.storedList, err = s.readRetained(ctx); err != nil {
			return err
		}
	}
	// The digest is "" in a plan whose bundle is yet to be built.
	newRelease := s.spec.Digest == "" || document.As[result](s.unit.Previous.Result).Published.ArtifactDigest != s.spec.Digest
	now := time.Now().UTC().Truncate(time.Second)
	period := s.spec.keepAssets()
	d.kept = retained{}
	if period <= 0 {
		return nil
	}
	for _, o := range d.removed {
		since, listed := d.storedList[o.Key]
		expired := newRelease && now.Sub(since) >= period
		switch {
		case listed && !expired:
			d.kept[o.Key] = since
		case !listed && newRelease && s.isAsset(o.Key): // this release supersedes it
			d.kept[o.Key] = now
		}
	}
	d.removed = slices.DeleteFunc(d.removed, func(o object) bool {
		_, kept := d.kept[o.Key]
		return kept
	})
	return nil
}

// isAsset reports whether a page of an earlier release may still load a file. Other files, such as pages, documents and service
// workers, are removed at once.
func (s *session) isAsset(key string) bool {
	if isPage(key) || isWorker(key) {
		return false
	}
	isCode := slices.Contains([]string{".js", ".mjs", ".css", ".wasm"}, path.Ext(key))
	isImmutable := hasContentHash(key) || strings.Contains(s.spec.Headers.of(key).CacheControl, "immutable")
	return strings.HasPrefix(key, "assets/") || isCode || isImmutable
}

// readRetained reads the list of retained assets from the bucket. For a damaged list it logs a warning and returns an empty
// map, not nil.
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
		s.access.Logf(driver.WarningPrefix+"%s is damaged and is ignored", retainedName)
		list = retained{}
	}
	return list, nil
}

// writeRetained updates the list in the bucket.
func (s *session) writeRetained(ctx context.Context, d difference) error {
	if len(d.kept) == 0 {
		if d.storedList == nil {
			return nil
		}
		return s.remove(ctx, []object{{Key: retainedName}})
	}
	s.access.Logf("KEEP    %s", d.keptText())
	if maps.EqualFunc(d.kept, d.storedList, time.Time.Equal) {
		return nil
	}
	data, err := json.Marshal(d.kept)
	if err != nil {
		return s.awsError("write "+retainedName, err)
	}
	_, err = s.s3.PutObject(ctx, &s3.PutObjectInput{Bucket: &s.spec.Inputs.Bucket, Key: aws.String(retainedName),
		Body: bytes.NewReader(data), ContentType: aws.String("application/json"), CacheControl: aws.String("no-store")})
	if err != nil {
		return s.awsError("write "+retainedName, err)
	}
	return nil
}
