package cache

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
)

func files(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, fstest.MapFS{"program": {Data: []byte("text")}}); err != nil {
		t.Fatal(err)
	}
	return dir
}

func restores(t *testing.T, d Dir, name string) bool {
	t.Helper()
	return d.Restore(name, filepath.Join(t.TempDir(), "copy"), func() bool { return true })
}

func TestUnusedEntriesAreRemoved(t *testing.T) {
	t.Parallel()
	d, old := Dir(t.TempDir()), time.Now().Add(-maxUnused-time.Hour)
	d.Save("used", files(t))
	d.Save("../unused", files(t))
	if err := errors.Join(os.Chtimes(d.entry("used"), old, old), os.Chtimes(d.entry("../unused"), old, old)); err != nil {
		t.Fatal(err)
	}
	restores(t, d, "used")
	d.Save("new", files(t))
	if entries, _ := os.ReadDir(string(d)); len(entries) != 2 || !restores(t, d, "used") || !restores(t, d, "new") {
		t.Errorf("want the entries used and new, got %v", entries)
	}
}

// A link could lead to another file after its verification.
func TestEntryWithALinkIsRefused(t *testing.T) {
	t.Parallel()
	d := Dir(t.TempDir())
	d.Save("entry", files(t))
	if err := os.Symlink("program", filepath.Join(d.entry("entry"), "link")); err != nil {
		hosttest.Missing(t, "this system makes no links: %v", err)
	}
	if restores(t, d, "entry") {
		t.Error("it was restored")
	}
}

func TestInstallFollowsRedirectsAndNeedsNoCache(t *testing.T) {
	t.Parallel()
	site := http.NewServeMux()
	site.Handle("/tool.zip", http.RedirectHandler("/signed", http.StatusFound))
	site.HandleFunc("/signed", func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "archive") })
	server := httptest.NewServer(site)
	defer server.Close()
	for d, keeps := range map[Dir]bool{Dir(t.TempDir()): true, "": false, Dir(filepath.Join(files(t), "program", "below-a-file")): false} {
		var got []byte
		err := d.Install(Download{Name: "tool", Suffix: ".zip", Temp: t.TempDir(), Client: server.Client(), Install: func(c *http.Client) error {
			response, err := c.Get(server.URL + "/tool.zip")
			if err != nil {
				return err
			}
			got, err = io.ReadAll(response.Body)
			return errors.Join(err, response.Body.Close())
		}})
		if err != nil || string(got) != "archive" || restores(t, d, "tool") != keeps {
			t.Errorf("%q: want the archive, kept: %t; got %q, %v", d, keeps, got, err)
		}
	}
}
