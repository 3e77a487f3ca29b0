package pins

import (
	"strings"
	"testing"
)

func TestLedger(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ name, publications, want string }{
		{"three releases stay", "a=1; a=2; a=3; a=4", "2 3 4"},
		{"new values are no release", "a=1; a=2; a=2; a=2", "1 2"},
		{"the releases of others do not count", "a=1 b=1; a=2 b=3; a=2 b=4; a=2 b=5; a=2 b=6", "1 2 4 5 6"},
		{"a rollback renews its commit", "a=1; a=2; a=3; a=1; a=4", "1 3 4"},
		{"a renamed Unit stays for two releases", "s/a=1; s/b=2; s/b=3", "1 2 3"},
		{"and expires with the third", "s/a=1; s/b=2; s/b=3; s/b=4", "2 3 4"},
		{"but not with those of another Stack", "s/a=1; s/b=2; s/b=2 t/a=3; s/b=2 t/a=4", "1 2 3 4"},
		{"nor with the steps of one release", "s/a=1; s/b=2; s/b=2 s/c=2; s/b=2 s/c=2 s/d=2", "1 2"},
		{"nor with new documents", "s/a=1; s/b=2; s/b=2 s/b:documents=3; s/b=2 s/b:documents=4", "1 2 3 4"},
		{"a removed Stack expires with any releases", "s/a=1 b=2; b=2; b=3; b=4", "2 3 4"},
		{"a pick stays for 50 releases", "a=pick" + strings.Repeat("; a=1; a=2", 24) + "; a=3", "1 2 3 pick"},
		{"and expires with the next", "a=pick" + strings.Repeat("; a=1; a=2", 24) + "; a=3; a=4", "2 3 4"},
		{"but not with those of other Units", "a=pick; a=1; a=2; a=3" + strings.Repeat("; a=3 b=1; a=3 b=2", 30), "1 2 3 pick"},
	} {
		var l ledger
		for publication := range strings.SplitSeq(c.publications, ";") {
			sources := Sources{}
			var picked []string
			for field := range strings.FieldsSeq(publication) {
				subject, commit, _ := strings.Cut(field, "=")
				if sources[subject] = commit; commit == "pick" {
					picked = append(picked, subject)
				}
			}
			if l = parseLedger(l.afterPicks(sources, picked).String()); !l.isAt(sources) {
				t.Errorf("%s: repeating %q changes the ledger", c.name, publication)
			}
		}
		if got := strings.Join(l.commits(), " "); got != c.want {
			t.Errorf("%s: want %s, got %s", c.name, c.want, got)
		}
	}
}
