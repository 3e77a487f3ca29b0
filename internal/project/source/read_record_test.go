package source

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
)

// treeOf returns a tree with some files, whose contents are their names.
func treeOf(t *testing.T, names string) *Index {
	t.Helper()
	files := map[string]memoryFile{}
	for name := range strings.FieldsSeq(names) {
		files[name] = file(name)
	}
	return index(t, files)
}

// observationOf returns the observation of a run that has read some files, none of which is an input, and listed some directories.
func observationOf(read, listed string) Observation {
	seen := Observation{Read: map[string]bool{}, Listed: map[string]bool{}, Outside: strings.Fields(read)}
	for _, name := range seen.Outside {
		seen.Read[name] = true
	}
	for dir := range strings.FieldsSeq(listed) {
		seen.Listed[dir] = true
	}
	return seen
}

func noDocument(string) bool { return false }

func TestRecordReadsNamesTheDirectoriesThatWereSearched(t *testing.T) {
	t.Parallel()
	x := treeOf(t, `top.json one/version db/1/up.sql db/2/up.sql db/2/notes.txt site/a.html site/b.css site/README.md site/.hidden
		teams/a/seed.sql teams/a/x.go teams/a/a.ini teams/b/x.go teams/c/x.c only/a/x.sql steps/001/up.sql steps/lib/x.sh`)
	for _, tt := range []struct{ name, read, listed, patterns string }{
		{"a file at the root", "top.json", ".", ""},
		{"a single file without an extension", "one/version", "one", ""},
		{"some files of an extension", "db/1/up.sql", "db", "db/1/**/*.sql"},
		{"all files of an extension", "db/1/up.sql db/2/up.sql", "", "db/**/*.sql db/1/**/*.sql db/2/**/*.sql"},
		{"all files but metadata and hidden ones", "site/a.html site/b.css", "", "site/**/* site/**/*.css site/**/*.html"},
		{"a file of one subdirectory among several", "teams/a/seed.sql", "", "teams/a/**/*.sql"},
		{"the same after a listing", "teams/a/seed.sql", "teams", "teams/**/*.sql teams/a/**/*.sql"},
		{"the same after a search of another subdirectory", "teams/a/seed.sql", "teams/b", "teams/**/*.sql teams/a/**/*.sql"},
		{"files of two subdirectories", "teams/a/x.go teams/b/x.go", "", "teams/**/*.go teams/a/**/*.go teams/b/**/*.go"},
		{"a file of the only subdirectory", "only/a/x.sql", "", "only/**/*.sql only/a/**/*.sql"},
		{"a file of a numbered subdirectory", "steps/001/up.sql", "", "steps/**/*.sql steps/001/**/*.sql"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			record := x.RecordReads(nil, observationOf(tt.read, tt.listed))
			want := slices.Sorted(strings.FieldsSeq(tt.read + " " + tt.patterns))
			if diff := cmp.Diff(want, slices.Sorted(maps.Keys(record))); diff != "" {
				t.Errorf("keys (-want +got):\n%s", diff)
			}
			if diff := cmp.Diff(strings.Fields(tt.read), x.FilesRead(record, noDocument)); diff != "" {
				t.Errorf("files (-want +got):\n%s", diff)
			}
		})
	}
}

func TestEarlierPatternStaysUnlessItWasAWrongGuess(t *testing.T) {
	t.Parallel()
	const pattern = "d/**/*.sql"
	for _, tt := range []struct {
		name, before, added, read, listed string
		partial, stays                    bool
	}{
		{name: "a match of another team is ignored", before: "d/a/seed.sql", added: "d/b/1.sql", read: "d/a/seed.sql"},
		{name: "after a listing", before: "d/a/seed.sql", added: "d/b/1.sql", read: "d/a/seed.sql", listed: "d", stays: true},
		{name: "in a partial run", before: "d/a/seed.sql", added: "d/b/1.sql", partial: true, stays: true},
		{name: "no match is ignored", before: "d/a/seed.sql", added: "d/b/main.go", stays: true},
		{name: "only the new match is read", before: "d/a/up.sql", added: "d/b/up.sql d/b/down.sql", read: "d/b/up.sql", stays: true},
		{name: "a match beside a numbered migration is ignored", before: "d/1/up.sql", added: "d/test/x.sql", stays: true},
		{name: "a match below the directory of the file is ignored", before: "d/1.sql", added: "d/test/x.sql", stays: true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			before := treeOf(t, tt.before)
			earlier := records.Reads{tt.before: before.ID(tt.before), pattern: before.ID("d")}
			seen := observationOf(tt.read, tt.listed)
			seen.Partial = tt.partial
			record := treeOf(t, tt.before+" "+tt.added).RecordReads(earlier, seen)
			if stays := record[pattern] != ""; stays != tt.stays || record[tt.before] == "" {
				t.Errorf("want the file, and the pattern to stay: %t; got %v", tt.stays, record)
			}
		})
	}
}

func TestGlobsAndWholeDirectoriesOfARecord(t *testing.T) {
	t.Parallel()
	x := treeOf(t, "top.txt a/.hidden a/README.md a/unit.yaml a/b/x.txt")
	isDocument := func(file string) bool { return file == "a/unit.yaml" }
	for whole, want := range map[string]struct{ keys, files string }{
		".": {"** /a/**/*.yaml", "a/.hidden a/b/x.txt top.txt"},
		"a": {"/a/**/*.yaml a/** top.txt", "a/.hidden a/b/x.txt top.txt"},
	} {
		seen := observationOf("a/b/x.txt a/unit.yaml top.txt", "")
		seen.Whole, seen.Globs = whole, []string{"a/**/*.yaml"}
		record := x.RecordReads(nil, seen)
		if diff := cmp.Diff(strings.Fields(want.keys), slices.Sorted(maps.Keys(record))); diff != "" {
			t.Errorf("keys for %s (-want +got):\n%s", whole, diff)
		}
		if diff := cmp.Diff(strings.Fields(want.files), x.FilesRead(record, isDocument)); diff != "" {
			t.Errorf("files for %s (-want +got):\n%s", whole, diff)
		}
		if WholeRead(record) != whole || !slices.Equal(GlobsRead(record), seen.Globs) {
			t.Errorf("want %s and %v, got %s and %v", whole, seen.Globs, WholeRead(record), GlobsRead(record))
		}
		if next := x.RecordReads(record, Observation{}); WholeRead(next) != "" || GlobsRead(next) != nil {
			t.Errorf("want each run to decide them again, got %v", next)
		}
	}
}
