package markdown

import (
	"flag"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/report/reporttest"
)

var update = flag.Bool("update", false, "write the golden files anew; look at them rendered before you commit them")

// These golden files have the pages of unusual runs. TestSituations in the package action has the ordinary ones.
func TestGoldenPages(t *testing.T) {
	t.Parallel()
	all := maps.Clone(pages)
	all["converge_failed"] = samplePage{run: reporttest.ConvergeRun()}
	all["converge_mixed"] = samplePage{run: mixedRun()}
	all["converge_hostile"] = samplePage{run: hostileConverge()}
	for name, tc := range all {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := Comment(tc.run, Options{ServerURL: "https://forge.test", Repository: "acme/shop", FullText: "https://forge.test/run",
				Graph: tc.graph, Limit: tc.limit})
			checkPage(t, tc.run, got, max(tc.limit, CommentLimit))
			if err := reporttest.CheckVocabulary(got); err != nil {
				t.Error(err)
			}
			compareGolden(t, name+".md", got)
		})
	}
}

func compareGolden(t *testing.T, name, got string) {
	t.Helper()
	file := filepath.Join("testdata", "golden", name)
	if *update {
		if err := os.WriteFile(file, []byte(got), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(strings.Split(string(want), "\n"), strings.Split(got, "\n")); diff != "" {
		t.Errorf("%s (-want +got):\n%s", name, diff)
	}
}

func TestShortenLines(t *testing.T) {
	t.Parallel()
	text := strings.Repeat("é line\n", 100)
	for limit := range len(text) + 2 {
		got := shortenLines(text, limit)
		if len(got) > limit {
			t.Errorf("shortened to %d: %d bytes", limit, len(got))
		}
	}
	want := strings.Repeat("é line\n", 5) + "… 84 lines left out …\n" + strings.Repeat("é line\n", 11)
	if diff := cmp.Diff(want, shortenLines(text, 200)); diff != "" {
		t.Errorf("lines (-want +got):\n%s", diff)
	}
	if got := shortenLines(strings.Repeat("x", 1000), 100); len(got) > 100 || !strings.Contains(got, "… left out …") {
		t.Errorf("one long line: %q", got)
	}
}

// Neither a mention nor a number nor an address in foreign text is one for the forge, and no revision but a commit is linked.
func TestForeignTextIsNotLinked(t *testing.T) {
	t.Parallel()
	want := `@&#8203;team \#&#8203;1 GH-&#8203;2 https:&#8203;//a.test www&#8203;.a.test`
	if diff := cmp.Diff(want, inline("@team #1 GH-2 https://a.test www.a.test")); diff != "" {
		t.Errorf("text (-want +got):\n%s", diff)
	}
	s := newSite("https://forge.test", "acme/shop")
	if got := s.commit("dry:" + reporttest.RevA); got != "" {
		t.Errorf("a revision that was not published is linked: %s", got)
	}
	if got, want := s.commit(reporttest.RevA), "https://forge.test/acme/shop/commit/"+reporttest.RevA; got != want {
		t.Errorf("want %s, got %s", want, got)
	}
}
