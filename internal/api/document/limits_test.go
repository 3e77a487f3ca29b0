package document

import (
	"slices"
	"strings"
	"testing"
)

func TestDecodeAuthored(t *testing.T) {
	t.Parallel()
	nested := func(depth int) string { return strings.Repeat("{a: ", depth) + "1" + strings.Repeat("}", depth) }
	for name, test := range map[string]struct{ text, wantErr string }{
		"trailing separator":          {"a: 1\n---\n# end\n", ""},
		"explicit second document":    {"a: 1\n---\nnull\n", "a second document"},
		"nesting at the limit":        {nested(100), ""},
		"nesting over the limit":      {nested(101), "deeper than 100 levels"},
		"aliases multiply text":       {"a: [&s " + strings.Repeat("x", 1<<16) + strings.Repeat(", *s", 512) + "]", "expands to more than 32 MiB"},
		"no-break space after colon":  {"a: 1\nb:\u00a02\nc: 3\n", "x.yaml:2:3: has a no-break space"},
		"no-break space before dash":  {"a:\n\u00a0 - 1\nc: 3\n", "x.yaml:2:1: has a no-break space"},
		"no-break space is not cause": {"a: 10\u00a0km\na: 2\n", "duplicate key"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, err := DecodeAuthored("x.yaml", []byte(test.text))
			if (err == nil) != (test.wantErr == "") || err != nil && !strings.Contains(err.Error(), test.wantErr) {
				t.Errorf("want error %q, got %v", test.wantErr, err)
			}
		})
	}
}

func TestEncodeRefusesUnreadableDocuments(t *testing.T) {
	t.Parallel()
	repeat := func(n *Node, count int) *Node { return NewList(slices.Repeat([]*Node{n}, count)...) }
	nest := func(n *Node, depth int) *Node {
		for range depth {
			n = NewList(n)
		}
		return n
	}
	for name, test := range map[string]struct {
		format  Format
		value   *Node
		wantErr string
	}{
		"repeated text": {YAML, repeat(NewString(strings.Repeat("x", 1<<20)), 33), "more than 32 MiB"},
		"indentation":   {JSON, nest(repeat(NewNull(), 20_000), 900), "could not be read back"},
		"depth":         {JSON, nest(NewList(), maxDepth-1), "nest deeper"},
		"aliases":       {YAML, repeat(repeat(NewNull(), 1000).Share(), 102), "aliases"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if _, err := Encode(test.format, NewMap(NewField("a", test.value))); err == nil || !strings.Contains(err.Error(), test.wantErr) {
				t.Errorf("want error %q, got %v", test.wantErr, err)
			}
		})
	}
}

// Each list ends in a syntax error, which only a decoder that reads the whole list reports.
func TestLongListsAreRefusedEarly(t *testing.T) {
	t.Parallel()
	for file, text := range map[string]string{
		"x.yaml": "a:\n" + strings.Repeat("- {a: []}\n", 2*maxValues) + "@",
		"x.json": `{"a": [` + strings.Repeat("1,", 2*maxValues) + "@",
	} {
		want := file + ": has more than 300000 values; split it into several documents"
		if _, err := DecodeAuthored(file, []byte(text)); err == nil || err.Error() != want {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

func TestValueLimitAllowsValidDocuments(t *testing.T) {
	t.Parallel()
	list := func(items int) []byte { return []byte(`{"a": [1` + strings.Repeat(",1", items-1) + "]}") }
	if _, err := DecodeAuthored("x.json", list(maxValues-2)); err != nil {
		t.Errorf("authored, at the limit: %v", err)
	}
	if _, err := DecodeLenient("x.json", list(maxValues)); err != nil {
		t.Errorf("stored: %v", err)
	}
}

func TestParseLimit(t *testing.T) {
	t.Parallel()
	file, stream := parseLimit{values: 100}, parseLimit{values: 100, perDocument: true}
	list := strings.Repeat("  - 1\n", 2000)
	for name, test := range map[string]struct {
		text    string
		limit   parseLimit
		refused bool
	}{
		"block list":            {"a:\n" + list, file, true},
		"flow list":             {"[" + strings.Repeat("1,", 4000) + "]", file, true},
		"mapping":               {strings.Repeat("a: 1\n", 2000), file, true},
		"list in a stream":      {"a: 1\n---\n" + list, stream, true},
		"documents of a file":   {strings.Repeat("---\na: 1\n", 2000), file, true},
		"documents of a stream": {strings.Repeat("---\na: 1\n", 2000), stream, false},
		"list in a string":      {"a: |\n" + list, file, false},
		"most tokens per value": {"{" + strings.Repeat("? &k !!str a : &v !!seq [], ", 99) + "}", file, false},
		"no limit":              {list, parseLimit{}, false},
	} {
		_, err := parseYAML("x.yaml", []byte(test.text), test.limit)
		if (err != nil) != test.refused || err != nil && !strings.Contains(err.Error(), "more than 100 values") {
			t.Errorf("%s: want refused = %t, got %v", name, test.refused, err)
		}
	}
}
