package bundle

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"testing"
)

// Other systems refuse to create such a file.
func TestPackRefusesANameThatIsNotUTF8(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{"café.html": "<nil>", "caf\xe9.html": `the name "caf\xe9.html" is not UTF-8`} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o600); err != nil {
			t.Fatal(err)
		}
		if err := Pack(t.Context(), io.Discard, root(t, dir)); fmt.Sprint(err) != want {
			t.Errorf("want %s, got %v", want, err)
		}
	}
}
