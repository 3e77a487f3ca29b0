package bundle

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyPaddingMayFollowAnArchive(t *testing.T) {
	t.Parallel()
	const endOfArchive = 1024 // two blocks of zeros
	for padding, want := range map[int]string{10 << 10: "<nil>", maxPadding: "<nil>", maxPadding + 1: "data follows the archive's end"} {
		var compressed bytes.Buffer
		z := gzip.NewWriter(&compressed)
		_, err := z.Write(make([]byte, endOfArchive+padding))
		file := filepath.Join(t.TempDir(), "archive")
		if err := errors.Join(err, z.Close(), os.WriteFile(file, compressed.Bytes(), 0o600)); err != nil {
			t.Fatal(err)
		}
		if err := Unpack(t.Context(), file, root(t, t.TempDir()), DefaultLimits()); fmt.Sprint(err) != want {
			t.Errorf("%d bytes: want %s, got %v", padding, want, err)
		}
	}
}
