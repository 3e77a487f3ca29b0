package s3frontend_test

import (
	"archive/tar"
	"compress/gzip"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"sync"
	"testing"

	ggcr "github.com/google/go-containerregistry/pkg/registry"
)

// TestMemoryDoesNotGrowWithTheBundle publishes a bundle with one large file: the program never holds more than a few parts of
// it. It runs alone, since the heap is that of all tests.
func TestMemoryDoesNotGrowWithTheBundle(t *testing.T) { //nolint:paralleltest // see above
	const size, most = 160 << 20, 96 << 20
	f := newFixture(t)
	f.blobs.Config.Handler = ggcr.New(ggcr.Logger(log.New(io.Discard, "", 0)), ggcr.WithBlobHandler(ggcr.NewDiskBlobHandler(t.TempDir())))
	uri := f.push(largeArchive(t, size))
	var mu sync.Mutex // parts are uploaded concurrently
	peak := uint64(0)
	look := func() {
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		mu.Lock()
		defer mu.Unlock()
		peak = max(peak, m.HeapAlloc)
	}
	f.intercept(func(w http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path != "/"+bucket+"/assets/large" {
			return false
		}
		look()
		_, _ = io.Copy(io.Discard, r.Body)
		switch {
		case r.Method == http.MethodPost && r.URL.Query().Has("uploads"):
			_, _ = fmt.Fprint(w, `<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>`)
		case r.Method == http.MethodPost:
			_, _ = fmt.Fprint(w, `<CompleteMultipartUploadResult><ETag>"1"</ETag></CompleteMultipartUploadResult>`)
		default:
			w.Header().Set("ETag", `"1"`)
		}
		return true
	})
	defer debug.SetGCPercent(debug.SetGCPercent(10)) // what counts is what is held, not what may be thrown away
	runtime.GC()
	f.published(uri)
	mu.Lock()
	defer mu.Unlock()
	t.Logf("%d MiB of heap at most", peak>>20)
	if peak == 0 || peak > most {
		t.Errorf("a file of %d MiB took %d MiB of memory, want at most %d", size>>20, peak>>20, most>>20)
	}
}

// largeArchive is one with an index and a file that is not compressed.
func largeArchive(t *testing.T, size int64) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "archive")
	to, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	compressed, err := gzip.NewWriterLevel(to, gzip.NoCompression)
	if err != nil {
		t.Fatal(err)
	}
	archive := tar.NewWriter(compressed)
	err = errors.Join(archive.WriteHeader(&tar.Header{Name: "index.html", Typeflag: tar.TypeReg}),
		archive.WriteHeader(&tar.Header{Name: "assets/large", Typeflag: tar.TypeReg, Size: size}))
	if err != nil {
		t.Fatal(err)
	}
	_, err = io.CopyN(archive, rand.Reader, size)
	if err := errors.Join(err, archive.Close(), compressed.Close(), to.Close()); err != nil {
		t.Fatal(err)
	}
	return path
}
