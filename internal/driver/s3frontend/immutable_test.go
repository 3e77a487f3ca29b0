package s3frontend_test

import (
	"errors"
	"regexp"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver"
	"github.com/gitopsctr/gitopsctr/internal/driver/s3frontend"
)

func TestChangeOfAnImmutableFile(t *testing.T) {
	t.Parallel()
	const (
		script    = "js/upload-S3Client.js"
		noCache   = "headers: [{path: 'js/**', cacheControl: no-cache}]"
		immutable = "headers: [{path: '**', cacheControl: 'public, max-age=31536000, immutable'}]"
		typed     = "headers: [{path: 'js/**', contentType: application/javascript}]"
	)
	overwrite := func(f *fixture, _ *driver.Unit) { // unlike S3, this server would keep the metadata
		if _, err := f.memory.DeleteObject(bucket, script); err != nil {
			f.t.Fatal(err)
		}
		f.put(script, "by hand")
	}
	for name, c := range map[string]struct {
		// The first release has the file with the content "1", and the settings before.
		file, content, before, after string
		between                      func(*fixture, *driver.Unit)
		refused                      bool
	}{
		"a name that seems hashed": {file: script, content: "2", refused: true},
		"a page of Next.js":        {file: "_next/static/chunks/pages/[id].js", content: "2", refused: true},
		"a rule for the type":      {file: script, content: "2", after: typed, refused: true},
		"a retained asset": {file: script, content: "2", refused: true, between: func(f *fixture, u *driver.Unit) {
			f.deploy(f.plainSite(f.bundle(map[string]string{"index.html": "without it"}), ""))
			u.Previous.Result = f.previous
		}},
		"a plain name":        {file: "js/upload.js", content: "2"},
		"a source map":        {file: "assets/index-B4x9Qm1a.js.map", content: "2"},
		"a compressed copy":   {file: "_next/static/chunks/main-3f2a9c1b.js.gz", content: "2"},
		"the user's own rule": {file: script, content: "2", before: immutable, after: immutable},
		"a removed rule":      {file: script, content: "2", before: noCache},
		"only other headers":  {file: script, content: "1", after: typed},
		"a rollback":          {file: script, content: "2", between: func(_ *fixture, u *driver.Unit) { u.Mode.RolledBack = true }},
		"an edit by hand":     {file: script, content: "1", between: overwrite},
		"a repair after an unfinished release": {file: script, content: "2", between: func(f *fixture, u *driver.Unit) {
			deployed := f.previous
			u.Mode.RolledBack = true
			f.deploy(*u)
			f.previous = deployed
			*u = f.plainSite(deployed.Path("published", "bundle").Str(), "")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.deploy(f.plainSite(f.bundle(map[string]string{"index.html": "1", c.file: "1"}), c.before))
			next := f.bundle(map[string]string{"index.html": "2", c.file: c.content})
			u := f.plainSite(next, c.after)
			if c.between != nil {
				c.between(f, &u)
			}
			d := s3frontend.New(f.options)
			if _, err := d.Plan(t.Context(), u); (err != nil) != c.refused {
				t.Errorf("want the plan to fail %t, got %v", c.refused, err)
			}
			if !c.refused {
				f.deploy(u)
				return
			}
			f.writes()
			_, err := d.Reconcile(t.Context(), u)
			refusal, ok := errors.AsType[*driver.Error](err)
			if writes := f.writes(); !ok || !strings.Contains(refusal.Detail, c.file) || writes != nil {
				t.Fatalf("want a refusal that names the file before any upload, got %v, %q", err, writes)
			}
			f.deploy(f.plainSite(next, "headers: ["+regexp.MustCompile(`\{path: .*\}`).FindString(refusal.Fix)+"]"))
			if got := f.objects()[c.file]; !strings.HasSuffix(got, " no-cache") {
				t.Errorf("want the advised rule to apply, got %q", got)
			}
		})
	}
}
