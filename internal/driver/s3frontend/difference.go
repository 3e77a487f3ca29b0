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

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A difference lists the changes of a publication, sorted by key.
type difference struct {
	added, changed, same []file
	removed              []object
	// foreign is the part of removed that the Unit did not publish. Only compareRelease sets it.
	foreign []object
	// kept are the assets of earlier releases that stay. listed is the bucket's list of them, nil if it has none.
	kept, listed retained
}

// differ compares the site with the bucket. It requests an object only if the listing lacks its MD5, as for multipart uploads and KMS,
// or if its headers matter: those of the index and the runtime configuration always, and the others after the rules have changed.
func (s *session) differ(ctx context.Context, site []file, objects []listed) (d difference, err error) {
	wanted := make(map[string]file, len(site))
	for _, f := range site {
		wanted[f.Key] = f
	}
	head, err := s.head(ctx, indexName)
	if err != nil {
		return d, err
	}
	rules := s.spec.Headers.fingerprint()
	newRules := cmp.Or(head.Metadata[rulesKey], noRules) != rules
	var unsure []file
	checksHeaders := func(f file) bool {
		return newRules || f.stage() == runtimeConfig || f.stage() == workers && rules != noRules
	}
	for _, o := range objects {
		f, ok := wanted[o.Key]
		delete(wanted, o.Key)
		switch {
		case !ok && s.spec.keeps(o.Key):
		case !ok:
			d.removed = append(d.removed, o.object)
		case o.Size != f.Size:
			d.changed = append(d.changed, f)
		case f.stage() == index:
			d.add(f, !newRules && hasContent(head, f) && s.hasHeaders(head, f))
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
		slices.SortFunc(list, func(a, b file) int { return cmp.Compare(a.Key, b.Key) })
	}
	slices.SortFunc(d.removed, byKey)
	err = s.retain(ctx, &d)
	return d, err
}

// add records a file that the bucket has.
func (d *difference) add(f file, same bool) {
	if same {
		d.same = append(d.same, f)
	} else {
		d.changed = append(d.changed, f)
	}
}

// headObjects compares the files for which the listing is not enough.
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
			mu.Lock()
			defer mu.Unlock()
			d.add(f, hasContent(o, f) && (!checksHeaders(f) || s.hasHeaders(o, f)))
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

func hasContent(o *s3.HeadObjectOutput, f file) bool {
	return o.Metadata[hashKey] == f.SHA256 || strings.Trim(aws.ToString(o.ETag), `"`) == f.MD5
}

func (s *session) hasHeaders(o *s3.HeadObjectOutput, f file) bool {
	return s.spec.Headers.of(f.Key) == headers{aws.ToString(o.CacheControl), aws.ToString(o.ContentType)}
}

// shown is how many changes of each action a plan lists.
const shown = 100

func (d difference) changes(bucket string) driver.Changes {
	c := driver.Changes{Create: len(d.added), Update: len(d.changed), Destroy: len(d.removed)}
	add := func(action, key string) {
		c.Resources = append(c.Resources, driver.ResourceChange{Address: address(bucket, key), Action: action})
	}
	for _, o := range slices.Concat(first(d.foreign), first(d.superseded())) {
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

func address(bucket, key string) string { return "s3://" + bucket + "/" + key }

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

func first[T any](list []T) []T { return list[:min(len(list), shown)] }

// text describes the changes for a plan.
func (d difference) text(spec spec) string {
	if len(d.added)+len(d.changed)+len(d.removed) == 0 {
		return fmt.Sprintf("s3://%s is up to date with %s.\n", spec.Inputs.Bucket, spec.Inputs.Bundle)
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
	superseded := d.superseded()
	for _, o := range first(superseded) {
		line("-", o.Key, o.Size)
	}
	more(len(superseded))
	b.WriteString(foreignText(d.foreign))
	if len(d.kept) > 0 {
		fmt.Fprintf(&b, "  keeps %s\n", d.keptText())
	}
	fmt.Fprintf(&b, "  %d files stay as they are", len(d.same))
	if id := spec.Inputs.Distribution; id != "" {
		fmt.Fprintf(&b, "; the paths /* of CloudFront distribution %s are invalidated", id)
	}
	b.WriteString("\n")
	return b.String()
}

// foreignText lists the removed objects that the Unit did not publish.
func foreignText(foreign []object) string {
	var b strings.Builder
	for _, o := range first(foreign) {
		fmt.Fprintf(&b, "  - %q (%s), not published by this Unit\n", o.Key, bytesText(o.Size))
	}
	if len(foreign) > shown {
		fmt.Fprintf(&b, "    and %d more\n", len(foreign)-shown)
	}
	return b.String()
}

func (d difference) keptText() string {
	return wording.Count(len(d.kept), "asset") + " of earlier releases, for pages that are still open"
}
