package bundle

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const vectors = "../../../../testdata/vectors/g-drivers/"

// entries describes the members of an archive.
func entries(t *testing.T, compressed []byte) (all []string) {
	t.Helper()
	z, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		t.Fatal(err)
	}
	archive := tar.NewReader(z)
	for {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return all
		}
		if err != nil {
			t.Fatal(err)
		}
		content, err := io.ReadAll(archive)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, fmt.Sprintf("%s %c %o %d.%d %q%q %d %q", h.Name, h.Typeflag, h.Mode, h.Uid, h.Gid, h.Uname, h.Gname, h.ModTime.Unix(), content))
	}
}

// sample makes the files of the recorded archive and packs them.
func sample(t *testing.T) []byte {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{
		"ü.txt": "3\n", "index.html": "<p>hi</p>\n", "assets/a.js": "1\n", "assets/n/" + strings.Repeat("x", 120) + ".js": "2\n", "a-z.txt": "4\n", "a/k.txt": "5\n", "bin/run": "6\n",
	} {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(os.Mkdir(filepath.Join(dir, "empty"), 0o700), os.Chmod(filepath.Join(dir, "bin/run"), 0o700)); err != nil {
		t.Fatal(err)
	}
	return packed(t, dir)
}

func packed(t *testing.T, dir string) []byte {
	t.Helper()
	var b bytes.Buffer
	if err := Pack(t.Context(), &b, root(t, dir)); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func root(t *testing.T, dir string) *os.Root {
	t.Helper()
	r, err := os.OpenRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = r.Close() })
	return r
}

func TestArchiveIsThatOfTheVectors(t *testing.T) {
	t.Parallel()
	recorded, err := os.ReadFile(vectors + "archive.tar.gz")
	if err != nil {
		t.Fatal(err)
	}
	got := sample(t)
	if diff := cmp.Diff(entries(t, recorded), entries(t, got)); diff != "" {
		t.Errorf("members (-want +got):\n%s", diff)
	}
	if !bytes.Equal(got[:10], []byte{0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 2, 0xff}) {
		t.Errorf("gzip header is %x", got[:10])
	}
	if !bytes.Equal(got, sample(t)) {
		t.Error("the same files made other bytes")
	}
}

func TestManifestIsThatOfTheVectors(t *testing.T) {
	t.Parallel()
	want, err := os.ReadFile(vectors + "bundle-manifest.json")
	if err != nil {
		t.Fatal(err)
	}
	b, err := New(vectors+"archive.tar.gz", Origin{
		Revision: "5b81b70b1b3e751059f420ce99cb3ebbfe6824a7", InputHash: "sha256:ce993b3bd9eb89e09e069b635f299ebed62b95055bb1faa9bfb947256ee53f04",
	})
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), string(b.manifest)); diff != "" {
		t.Errorf("manifest (-want +got):\n%s", diff)
	}
	if b.Digest() != "sha256:58e6c864509bb09c88e6b6dd63670fa69262fa96a46aed8d5692aab71f3bc782" {
		t.Errorf("digest is %s", b.Digest())
	}
}

func TestPackRefusesWhatIsNoFile(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := errors.Join(os.WriteFile(filepath.Join(dir, "a"), []byte("1"), 0o600), os.Link(filepath.Join(dir, "a"), filepath.Join(dir, "b"))); err != nil {
		t.Fatal(err)
	}
	if got := entries(t, packed(t, dir)); len(got) != 2 {
		t.Errorf("a second hard link is a file like others, got %q", got)
	}
	if err := os.Symlink("a", filepath.Join(dir, "c")); err != nil {
		t.Fatal(err)
	}
	err := Pack(t.Context(), io.Discard, root(t, dir))
	if want := "c is neither a file nor a directory, but a symbolic link"; err == nil || err.Error() != want {
		t.Errorf("want %q, got %v", want, err)
	}
}

func TestUnpackProbes(t *testing.T) {
	t.Parallel()
	file := func(name string) tar.Header {
		return tar.Header{Name: name, Typeflag: tar.TypeReg, Size: 2, Mode: 0o644}
	}
	folder := tar.Header{Name: "d/", Typeflag: tar.TypeDir, Mode: 0o755}
	limits := Limits{Entries: 3, Bytes: 6}
	for name, test := range map[string]struct {
		headers []tar.Header
		want    []string
		failure string
	}{
		"a file":           {[]tar.Header{file("a")}, []string{"a"}, ""},
		"dot":              {[]tar.Header{file("./a")}, []string{"a"}, ""},
		"root itself":      {[]tar.Header{{Name: "./", Typeflag: tar.TypeDir}, file("./a")}, []string{"a"}, ""},
		"a directory":      {[]tar.Header{folder, file("d/x")}, []string{"d", "d/x"}, ""},
		"no directory":     {[]tar.Header{file("d/x")}, []string{"d", "d/x"}, ""},
		"absolute":         {[]tar.Header{file("a"), file("/a")}, nil, `the entry "/a" is absolute`},
		"above":            {[]tar.Header{file("a"), file("../a")}, nil, `the entry "../a" leads upward`},
		"above in between": {[]tar.Header{file("a/../b")}, nil, `the entry "a/../b" leads upward`},
		"symbolic link":    {[]tar.Header{file("a"), {Name: "l", Typeflag: tar.TypeSymlink, Linkname: "a"}}, nil, `the entry "l" is a link`},
		"hard link":        {[]tar.Header{file("a"), {Name: "h", Typeflag: tar.TypeLink, Linkname: "a"}}, nil, `the entry "h" is a link`},
		"pipe":             {[]tar.Header{{Name: "f", Typeflag: tar.TypeFifo}}, nil, `the entry "f" is neither a file nor a directory`},
		"device":           {[]tar.Header{{Name: "f", Typeflag: tar.TypeBlock}}, nil, `the entry "f" is neither a file nor a directory`},
		"twice":            {[]tar.Header{file("a"), file("./a")}, nil, `the entry "./a" occurs twice`},
		"backslash":        {[]tar.Header{file(`a\b`)}, nil, `the entry "a\\b" has a name that cannot be published`},
		"too many":         {[]tar.Header{folder, folder, folder, folder}, nil, "it has more than 3 entries"},
		"too large":        {[]tar.Header{file("a"), {Name: "b", Typeflag: tar.TypeReg, Size: 5}}, nil, "its files have more than 6 bytes"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path, into := writeArchive(t, test.headers), t.TempDir()
			err := Unpack(t.Context(), path, root(t, into), limits)
			if test.failure == "" && err != nil || test.failure != "" && (err == nil || err.Error() != test.failure) {
				t.Errorf("want the error %q, got %v", test.failure, err)
			}
			if diff := cmp.Diff(test.want, below(t, into)); diff != "" {
				t.Errorf("files (-want +got):\n%s", diff)
			}
		})
	}
}

func writeArchive(t *testing.T, headers []tar.Header) string {
	t.Helper()
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	archive := tar.NewWriter(z)
	for _, h := range headers {
		if err := archive.WriteHeader(&h); err != nil {
			t.Fatal(err)
		}
		if h.Typeflag == tar.TypeReg {
			if _, err := archive.Write(bytes.Repeat([]byte("x"), int(h.Size))); err != nil {
				t.Fatal(err)
			}
		}
	}
	if err := errors.Join(archive.Close(), z.Close()); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "archive")
	if err := os.WriteFile(path, b.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func below(t *testing.T, dir string) (all []string) {
	t.Helper()
	err := filepath.WalkDir(dir, func(path string, _ os.DirEntry, err error) error {
		if path != dir {
			all = append(all, strings.TrimPrefix(path, dir+"/"))
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return all
}

func TestDamagedArchivesLeaveNothing(t *testing.T) {
	t.Parallel()
	good := sample(t)
	cut, flipped := good[:len(good)-9], slices.Clone(good)
	flipped[len(flipped)-6] ^= 1 // in the checksum, which is read last
	for name, data := range map[string][]byte{"cut": cut, "flipped": flipped, "no gzip": []byte("hello"), "empty": nil} {
		path, into := filepath.Join(t.TempDir(), "a"), t.TempDir()
		if err := os.WriteFile(path, data, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := Unpack(t.Context(), path, root(t, into), DefaultLimits()); err == nil || len(below(t, into)) != 0 {
			t.Errorf("%s: got %v and %q", name, err, below(t, into))
		}
	}
}
