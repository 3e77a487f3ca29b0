package source

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// BuildKit misses an edit that keeps a file's size and date. Archives must keep their hashes, even if they round.
func TestEditChangesOnlyTheFractionOfTheDate(t *testing.T) {
	t.Parallel()
	pool, fixed := NewCheckouts(t.TempDir()), time.Unix(FileTime, 0)
	before, after := index(t, map[string]memoryFile{"VERSION": file("1.2.3")}), index(t, map[string]memoryFile{"VERSION": file("1.2.4")})
	date := func(r Request) time.Time {
		files, err := pool.Acquire(t.Context(), r)
		if err != nil {
			t.Fatal(err)
		}
		defer files.Release()
		info, err := os.Stat(filepath.Join(files.Dir(), "VERSION"))
		if err != nil {
			t.Fatal(err)
		}
		return info.ModTime()
	}
	for range watchAfter + 1 { // first by scanning, then by watching
		first, second := date(Request{Index: before}), date(Request{Index: after})
		if first.Equal(second) {
			t.Errorf("want different dates, got %s twice", first)
		}
		if !first.Round(time.Second).Equal(fixed) || !second.Truncate(time.Second).Equal(fixed) {
			t.Errorf("want the second of %s, got %s and %s", fixed, first, second)
		}
		if got := date(Request{Index: after, WholeSeconds: true}); !got.Equal(fixed) {
			t.Errorf("want %s without a fraction, got %s", fixed, got)
		}
	}
}
