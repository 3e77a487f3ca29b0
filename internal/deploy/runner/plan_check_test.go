package runner

import (
	"errors"
	"slices"
	"testing"
)

func TestCheckResultsThatRepeatAreLeftOut(t *testing.T) {
	t.Parallel()
	exit := errors.New("exit status 1")
	for name, tt := range map[string]struct {
		first, second checkResult
		kept          []string // by their directories
	}{
		"equal findings":              {checkResult{"x\n", "/a", exit}, checkResult{"x\n", "/b", exit}, []string{"/a"}},
		"findings that name the rule": {checkResult{"/a/rule: x\n", "/a", nil}, checkResult{"/b/rule: x\n", "/b", nil}, []string{"/a"}},
		"a further finding":           {checkResult{"x\n", "/a", nil}, checkResult{"x\ny\n", "/b", exit}, []string{"/b"}},
		"other findings":              {checkResult{"x\n", "/a", exit}, checkResult{"y\n", "/b", exit}, []string{"/a", "/b"}},
		"a pass hides no failure":     {checkResult{"x\n", "/a", exit}, checkResult{"x\ny\n", "/b", nil}, []string{"/a", "/b"}},
		"a check that cannot run":     {checkResult{"x\n", "/a", exit}, checkResult{"", "/b", errors.New("no shell")}, []string{"/a", "/b"}},
	} {
		var got []string
		for _, r := range withResult([]checkResult{tt.first}, tt.second) {
			got = append(got, r.dir)
		}
		if !slices.Equal(tt.kept, got) {
			t.Errorf("%s: want the results of %v, got %v", name, tt.kept, got)
		}
	}
}
