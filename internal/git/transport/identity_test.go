package transport_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/git/transport"
)

// The identities of recorded addresses, and of some more; none holds a password.
func TestRepositoryIdentity(t *testing.T) {
	t.Parallel()
	dir, err := filepath.EvalSymlinks(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(filepath.Join(dir, "real one"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink("real one", filepath.Join(dir, "link")); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ address, want string }{
		{".", "."},
		{"https://user:tok@GitHub.com:443/o/r.git/", "https://github.com:443/o/r.git"},
		{"HTTPS://github.com/o/r", "https://github.com/o/r"},
		{"git@github.com:o/r.git", "ssh://github.com/o/r.git"},
		{"ssh://git@Host:22/o/r", "ssh://host:22/o/r"},
		{"/srv/gitopsctr/x/../y", "file:///srv/gitopsctr/y"},
		{"rel/p", "file://" + dir + "/rel/p"},
		{"link", "file://" + dir + "/real%20one"},
		{"file:///srv/gitopsctr/y%20z", "file:///srv/gitopsctr/y%20z"},
		{"http://h", "http://h/"},
		{"git://h/x//", "git://h/x"},
		{"file://localhost/a", "file:///a"},
		{"user@h:/abs/p", "ssh://h/abs/p"},
		{"~/z", "file:///home/ada/z"},
		{"https://h/p?x=1", ""}, {"https://h/p#x", ""}, {"ftp://h/x", ""}, {"ext::sh", ""}, {"-x", ""}, {"https://[::1]:8/p", ""}, {"", ""},
		{"file://other/a", ""}, {"https://u:s3cret/x@h/p", ""}, {"https:///p", ""},
	} {
		got, err := transport.RepositoryIdentity(c.address, dir, "/home/ada")
		if got != c.want || (err != nil) != (c.want == "") {
			t.Errorf("%s: want %q, got %q, %v", c.address, c.want, got, err)
		}
		if err != nil && strings.Contains(err.Error(), "s3cret") {
			t.Errorf("%s: the error repeats it: %v", c.address, err)
		}
	}
}
