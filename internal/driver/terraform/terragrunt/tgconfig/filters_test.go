package tgconfig

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/config"
)

type filterTree struct{ fstest.MapFS }

func (filterTree) ID(string) string { return "" }

// The selected units are those that terragrunt find 1.0.6 lists, except for the filters that need it to run.
func TestFilterFiles(t *testing.T) {
	t.Parallel()
	all := []string{"live/app", "live/other/a", "live/other/b"}
	for _, c := range []struct {
		file, text string
		want       []string
	}{
		{excludesFile, "other", all},
		{excludesFile, "# comment\nother/*", all[:1]},
		{excludesFile, "other/b/", all[:2]},
		{filtersFile, "!./other", all},
		{filtersFile, "!./other/**", all[:1]},
		{filtersFile, "!./app/**", all},
		{filtersFile, "!b", all[:2]},
		{filtersFile, "!{./other/b}", all[:2]},
		{filtersFile, "./other/*\n!name=b", all[1:2]},
		{filtersFile, "app...\n![main...HEAD]", all},
	} {
		reader := NewReader(filterTree{fstest.MapFS{"live/" + c.file: {Data: []byte(c.text)}}}, &config.Reader{})
		got := slices.DeleteFunc(slices.Clone(all), func(unit string) bool { return reader.FilteredBy(unit) == "live/"+c.file })
		if diff := cmp.Diff(c.want, got); diff != "" {
			t.Errorf("%s with %q (-want +got):\n%s", c.file, c.text, diff)
		}
	}
}
