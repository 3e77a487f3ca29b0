package scripts

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

// checkSummaries checks the vocabulary and the notices of the pages that a script has left at the top of its directory.
func checkSummaries(t *testing.T, dir string) {
	t.Helper()
	entries, err := os.ReadDir(dir)
	if err != nil {
		t.Error(err)
	}
	for _, entry := range entries {
		if !entry.Type().IsRegular() {
			continue
		}
		data, err := os.ReadFile(filepath.Join(dir, entry.Name()))
		if isPage := strings.HasPrefix(string(data), "### "); isPage {
			err = errors.Join(reporttest.CheckVocabulary(string(data)), reporttest.CheckNotices(string(data)))
		}
		if err != nil {
			t.Errorf("%s/%s: %v", filepath.Base(dir), entry.Name(), err)
		}
	}
}
