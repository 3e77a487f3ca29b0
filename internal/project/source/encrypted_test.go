package source

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A directory is reused, so it must forget the encrypted files of its earlier calls.
func TestEncryptedFiles(t *testing.T) {
	t.Parallel()
	encrypted, plain := file("a: ENC[AES256_GCM,data:YWJj]"), file("a: b")
	first := index(t, map[string]memoryFile{"prod/secrets": encrypted, "dev/secrets": plain})
	second := index(t, map[string]memoryFile{"dev/secrets": encrypted})
	c := NewCheckouts(t.TempDir())
	for i, tt := range []struct {
		request Request
		want    []string
	}{
		{Request{Index: first}, []string{"prod/secrets"}},
		{Request{Index: first}, []string{"prod/secrets"}},
		{Request{Index: first, Omit: []string{"prod"}}, nil},
		{Request{Index: second}, []string{"dev/secrets"}},
		{Request{Index: first}, []string{"prod/secrets"}},
	} {
		files := acquire(t, c, tt.request)
		if diff := cmp.Diff(tt.want, files.EncryptedFiles()); diff != "" {
			t.Errorf("call %d (-want +got):\n%s", i, diff)
		}
		files.Release()
	}
}
