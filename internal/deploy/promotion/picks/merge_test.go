package picks

import "testing"

func TestMerge(t *testing.T) {
	t.Parallel()
	const conflict = "conflict"
	for _, c := range []struct{ name, current, before, after, code, settings string }{
		{"distant lines", "a|b|c", "q|b|c", "q|b|x", "a|b|x", "a|b|x"},
		{"the first and a new last line", "a|b|c", "a|q|b|c", "a|q|b|c|x", "a|b|c|x", "a|b|c|x"},
		{"a removed line", "a|b|c|d", "q|b|c|d", "q|b|d", "a|b|d", "a|b|d"},
		{"a change that it has", "a|b|x", "q|b|c", "q|b|x", "a|b|x", "a|b|x"},
		{"an unreleased line", "a|b|c", "a|b|q", "a|b|x", conflict, conflict},
		{"a neighbouring line", "a = 1", "a = 1|q = 1", "a = 2|q = 1", conflict, "a = 2"},
		{"a reformatted block", "m :|  b: 1|  c: 1|  d: 1", "m:|  b: 1|  c: 1|  d: 1", "m:|  b: 1|  c: 1|  d: 2",
			"m :|  b: 1|  c: 1|  d: 2", "m :|  b: 1|  c: 1|  d: 2"},
		{"an item beside a removed one", "l:|- n: a|  v: 1|- n: b|  v: 2", "l:|- n: b|  v: 2", "l:|- n: b|  v: 2|- n: c|  v: 1",
			"l:|- n: a|  v: 1|- n: b|  v: 2|- n: c|  v: 1", "l:|- n: a|  v: 1|- n: b|  v: 2|- n: c|  v: 1"},
		{"an item that is listed already", "- n: a|- n: b", "- n: b", "- n: b|- n: a", "- n: a|- n: b|- n: a", conflict},
		{"a name that is set already", "b: 9|a: 1|c: 1", "a: 1|c: 1", "a: 1|c: 1|b: 2", "b: 9|a: 1|c: 1|b: 2", conflict},
	} {
		check := func(kind, want string, combine func(current, before, after string) (string, bool)) {
			got, applies := combine(file(c.current), file(c.before), file(c.after))
			if !applies {
				got = file(conflict)
			}
			if got != file(want) {
				t.Errorf("%s in %s: want %q, got %q", c.name, kind, file(want), got)
			}
		}
		check("code", c.code, merge)
		check("settings", c.settings, mergeSettings)
	}
}

func TestMergeKeepsAMissingLineEnd(t *testing.T) {
	t.Parallel()
	const want = "a\nb\nx"
	if got, applies := mergeSettings("a\nb\nc", "q\nb\nc", "q\nb\nx"); got != want || !applies {
		t.Errorf("want %q, got %q and %t", want, got, applies)
	}
}
