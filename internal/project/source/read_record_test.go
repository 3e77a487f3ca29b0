package source

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestRecordReadsNamesTheDirectoriesThatWereListed(t *testing.T) {
	t.Parallel()
	x := index(t, map[string]memoryFile{"top.json": file("t"), "one/version": file("v"),
		"db/1/up.sql": file("1"), "db/2/up.sql": file("2"), "db/2/notes.txt": file("n"),
		"site/a.html": file("a"), "site/b.css": file("b"), "site/README.md": file("r"), "site/.hidden": file("h")})
	for _, tt := range []struct{ name, read, patterns string }{
		{"a file at the root", "top.json", ""},
		{"a single file without an extension", "one/version", ""},
		{"some files of an extension", "db/1/up.sql", "db/1/**/*.sql"},
		{"all files of an extension", "db/1/up.sql db/2/up.sql", "db/**/*.sql db/1/**/*.sql db/2/**/*.sql"},
		{"all files but metadata and hidden ones", "site/a.html site/b.css", "site/**/* site/**/*.css site/**/*.html"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			read := strings.Fields(tt.read)
			record := x.RecordReads(read, read)
			want := slices.Sorted(slices.Values(slices.Concat(read, strings.Fields(tt.patterns))))
			if diff := cmp.Diff(want, slices.Sorted(maps.Keys(record))); diff != "" {
				t.Errorf("keys (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(read, x.FilesRead(record)); diff != "" {
				t.Errorf("files (-want +got):\n%s", diff)
			}
		})
	}
}
