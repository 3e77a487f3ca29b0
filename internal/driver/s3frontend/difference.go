package s3frontend

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"golang.org/x/sync/errgroup"
)

// A difference lists how the bucket must change to hold the site. Its lists are sorted by key.
type difference struct {
	added, changed, same []file
	removed              []object
	// foreign is the part of removed that the Unit did not publish. Only compareRelease sets it.
	foreign []object
	// overwritten are the objects in keepPaths that the Unit did not publish, and that a file with other content replaces. Each counts as
	// destroyed, and its file as added. Only compareRelease sets it.
	overwritten []object
	// headerChanges describes, by key, how the headers of the changed files differ from those in the bucket, as far as they were read.
	headerChanges map[string][]string
	// kept are the assets of earlier releases that stay in the bucket.
	kept retained
	// storedList is the list of retained assets as the bucket has it now, or nil if it has none.
	storedList retained
}

// diff compares the files of the site with the objects of the bucket.
//
// The bucket's listing is enough for most files, because an object's ETag is usually the MD5 of its content. An object needs a HEAD
// request of its own in two cases:
//
//   - Its ETag is not the file's MD5. After a multipart upload or with KMS, only its metadata shows whether the content is the
//     same.
//   - Its headers must be checked. They always are for the index and the runtime configuration, for service workers if the Unit has
//     header rules, and for all files after those rules have changed.
func (s *session) diff(ctx context.Context, site []file, objects []object) (d difference, err error) {
	d.headerChanges = map[string][]string{}
	wanted := make(map[string]file, len(site))
	for _, f := range site {
		wanted[f.Key] = f
	}
	indexHead, err := s.head(ctx, indexName)
	if err != nil {
		return d, err
	}
	rules := s.spec.Headers.fingerprint()
	rulesChanged := cmp.Or(indexHead.Metadata[rulesMetadata], noRules) != rules
	var unsure []file // the files that need a HEAD request
	checksHeaders := func(f file) bool {
		workerWithRules := f.stage() == stageWorkers && rules != noRules
		return rulesChanged || f.stage() == stageRuntimeConfig || workerWithRules
	}
	for _, o := range objects {
		f, inSite := wanted[o.Key]
		delete(wanted, o.Key)
		switch {
		case !inSite && s.spec.keeps(o.Key): // protected by keepPaths
		case !inSite:
			d.removed = append(d.removed, o)
		case o.Size != f.Size:
			d.changed = append(d.changed, f)
		case f.stage() == stageIndex:
			changes := s.headerChanges(indexHead, f)
			if len(changes) == 0 && rulesChanged && hasContent(indexHead, f) {
				changes = []string{"only to record the new header rules"}
			}
			d.add(f, hasContent(indexHead, f), changes)
		case o.etag == f.MD5 && !checksHeaders(f):
			d.same = append(d.same, f)
		default:
			unsure = append(unsure, f)
		}
	}
	for _, f := range wanted {
		d.added = append(d.added, f)
	}
	if err := s.headObjects(ctx, unsure, checksHeaders, &d); err != nil {
		return d, err
	}
	for _, list := range [][]file{d.added, d.changed, d.same} {
		slices.SortFunc(list, byFileKey)
	}
	slices.SortFunc(d.removed, byKey)
	err = s.retain(ctx, &d)
	return d, err
}

// add records a file that exists in the bucket as the same or as changed.
func (d *difference) add(f file, sameContent bool, headerChanges []string) {
	if sameContent && len(headerChanges) == 0 {
		d.same = append(d.same, f)
		return
	}
	d.changed = append(d.changed, f)
	d.headerChanges[f.Key] = headerChanges
}

// headObjects requests the metadata of the files for which the listing is not enough, and adds each file to d.
func (s *session) headObjects(ctx context.Context, unsure []file, checksHeaders func(file) bool, d *difference) error {
	var mu sync.Mutex
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallel)
	for _, f := range unsure {
		group.Go(func() error {
			o, err := s.head(ctx, f.Key)
			if err != nil {
				return err
			}
			var changes []string
			if checksHeaders(f) {
				changes = s.headerChanges(o, f)
			}
			mu.Lock()
			defer mu.Unlock()
			d.add(f, hasContent(o, f), changes)
			return nil
		})
	}
	return group.Wait()
}

// head returns an object's metadata, which is empty if the object is missing.
func (s *session) head(ctx context.Context, key string) (*s3.HeadObjectOutput, error) {
	o, err := s.s3.HeadObject(ctx, &s3.HeadObjectInput{Bucket: &s.spec.Inputs.Bucket, Key: &key})
	switch {
	case hasCode(err, "NotFound", "NoSuchKey"):
		return &s3.HeadObjectOutput{}, nil
	case err != nil:
		return nil, s.awsError("look at "+key, err)
	}
	return o, nil
}

// hasContent reports whether an object has the content of a file, according to its metadata or its ETag.
func hasContent(o *s3.HeadObjectOutput, f file) bool {
	return o.Metadata[hashMetadata] == f.SHA256 || strings.Trim(aws.ToString(o.ETag), `"`) == f.MD5
}

// headerChanges describes each header of an object that is not the one that the Unit sets for a file.
func (s *session) headerChanges(o *s3.HeadObjectOutput, f file) (changes []string) {
	compare := func(name string, stored *string, wanted string) {
		if was := aws.ToString(stored); was != wanted {
			changes = append(changes, fmt.Sprintf("%s: %q -> %q", name, was, wanted))
		}
	}
	wanted := s.spec.Headers.of(f.Key)
	compare("Cache-Control", o.CacheControl, wanted.CacheControl)
	compare("Content-Type", o.ContentType, wanted.ContentType)
	return changes
}

// lost returns the foreign objects that the release removes or overwrites.
func (d difference) lost() []object { return slices.Concat(d.foreign, d.overwritten) }

// superseded returns the removed objects that are not foreign.
func (d difference) superseded() []object { return without(d.removed, d.foreign) }

// without returns the objects that are not in excluded, which is sorted by key.
func without(objects, excluded []object) []object {
	return slices.DeleteFunc(slices.Clone(objects), func(o object) bool {
		_, found := slices.BinarySearchFunc(excluded, o, byKey)
		return found
	})
}

func byKey(a, b object) int { return cmp.Compare(a.Key, b.Key) }

func byFileKey(a, b file) int { return cmp.Compare(a.Key, b.Key) }
