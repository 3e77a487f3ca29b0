package resource

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

const vectors = "../../../testdata/vectors"

func readVector(t testing.TB, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(vectors, path))
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func readJSONVector(t testing.TB, path string, into any) {
	t.Helper()
	if err := json.Unmarshal(readVector(t, path), into); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
}

// parse reads a YAML document for a test.
func parse(t testing.TB, text string) *document.Node {
	t.Helper()
	n, err := document.Decode("test.yaml", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return n
}
