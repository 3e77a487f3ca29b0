package document

import (
	"strings"
	"testing"
)

// YAML that only the Python implementation accepts: the value in canonical
// JSON, and the written YAML.
func TestReadsWhatTheReferenceReads(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ in, json, yaml string }{
		"pair of surrogates":        {`a: "\ud83d\ude00"`, `{"a":"\ud83d\ude00"}`, `a: "\uD83D\uDE00"`},
		"pair in text":              {`a: "x\uD83D\uDe00y"`, `{"a":"x\ud83d\ude00y"}`, `a: "x\uD83D\uDE00y"`},
		"pair by long escapes":      {`a: "\U0000d83d\U0000DE00"`, `{"a":"\ud83d\ude00"}`, `a: "\uD83D\uDE00"`},
		"character beside a pair":   {"a: \"\U0001F600\\ud83d\\ude00\"", `{"a":"\ud83d\ude00\ud83d\ude00"}`, `a: "\U0001F600\uD83D\uDE00"`},
		"pair as a key":             {`"\ud83d\ude00": 1`, `{"\ud83d\ude00":1}`, `"\uD83D\uDE00": 1`},
		"pair and private use":      {"a: \"\ue000\\ue001\\ud83d\\ude00\"", `{"a":"\ue000\ue001\ud83d\ude00"}`, `a: "\uE000\uE001\uD83D\uDE00"`},
		"escape of an escape":       {`a: "\\ud83d\\ude00"`, `{"a":"\\ud83d\\ude00"}`, `a: \ud83d\ude00`},
		"no escape in other styles": {`a: ['\ud83d\ude00', \uDE00, "\ud83d\uDE00"]`, `{"a":["\\ud83d\\ude00","\\uDE00","\ud83d\ude00"]}`, "a:\n- \\ud83d\\ude00\n- \\uDE00\n- \"\\uD83D\\uDE00\""},
		"pair and slash":            {`a: "\/\ud83d\ude00"`, `{"a":"/\ud83d\ude00"}`, `a: "/\uD83D\uDE00"`},
		"slash":                     {`a: "\/"`, `{"a":"/"}`, `a: /`},
		"the stand-in itself":       {"a: [\ufdd0t, \"\\uFDD0m\ufdd0\\/\", '\\ufdd0\\/']", `{"a":["\ufdd0t","\ufdd0m\ufdd0/","\\ufdd0\\/"]}`, "a:\n- \"\\uFDD0t\"\n- \"\\uFDD0m\\uFDD0/\"\n- \\ufdd0\\/"},
		"mark in plain text":        {"a: x\ufeffy", `{"a":"x\ufeffy"}`, `a: "x\uFEFFy"`},
		"mark in quotes":            {"a: ['\ufeff', \"\ufeff\"]", `{"a":["\ufeff","\ufeff"]}`, "a:\n- \"\\uFEFF\"\n- \"\\uFEFF\""},
		"mark in a block":           {"a: |-\n  x\ufeff\n", `{"a":"x\ufeff"}`, `a: "x\uFEFF"`},
		"mark before and within":    {"\ufeffa: \ufeff", `{"a":"\ufeff"}`, `a: "\uFEFF"`},
		"mark in a comment":         {"a: 1 # \ufeff", `{"a":1}`, `a: 1`},
		"tab begins a literal":      {"a: |\n  \tx\n  y\nb:\n  - |-\n    \tz\n", `{"a":"\tx\ny\n","b":["\tz"]}`, "a: \"\\tx\\ny\\n\"\nb:\n- \"\\tz\""},
		"tab begins a folded":       {"a: >-\n\n  \tx\n", `{"a":"\n\tx"}`, `a: "\n\tx"`},
		"tagged octal":              {`a: [!!int '0o7', !!int "-0O17", !!int 0o1_0]`, `{"a":[7,-15,8]}`, "a:\n- 7\n- -15\n- 8"},
		"tag ! on quotes":           {`a: [! '5', ! "yes", ! '', ! x, ! 'x', &k ! '6', ! &l '7']`, `{"a":[5,true,null,"x","x",6,7]}`, "a:\n- 5\n- true\n- null\n- x\n- x\n- 6\n- 7"},
		"tag ! on containers":       {`a: ! [1, ! {b: 2}]`, `{"a":[1,{"b":2}]}`, "a:\n- 1\n- b: 2"},
		"comment behind a header":   {"a: | #c\n  x\n", `{"a":"x\n"}`, "a: 'x\n\n  '"},
		"no comment":                {"a: '|#c'\nb: x|#c\n", `{"a":"|#c","b":"x|#c"}`, "a: '|#c'\nb: x|#c"},
		"anchors":                   {"a: &id001 [1]\nb: *id001\n", `{"a":[1],"b":[1]}`, "a:\n- 1\nb:\n- 1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n, err := Decode("x.yaml", []byte(tc.in))
			if err != nil {
				t.Fatal(err)
			}
			if got := string(CanonicalJSON(n)); got != tc.json {
				t.Errorf("JSON: want %s, got %s", tc.json, got)
			}
			written := string(EncodeYAML(n))
			if written != tc.yaml+"\n" {
				t.Errorf("YAML: want %q, got %q", tc.yaml+"\n", written)
			}
			again, err := Decode("x.yaml", []byte(written))
			if err != nil {
				t.Fatalf("what was written cannot be read: %v", err)
			}
			if !Equal(n, again) {
				t.Errorf("read again: want %s, got %s", CanonicalJSON(n), CanonicalJSON(again))
			}
		})
	}
}

func TestRefusesWhatTheReferenceRefuses(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct{ in, want string }{
		"tab indents":             {"a:\n \tb: 1\nc: |\n  \tx\n", "x.yaml:2"},
		"half of a pair":          {`a: "\ud83d"`, "x.yaml:1:4: /a: has half of a surrogate pair, which is not a character"},
		"halves the wrong way":    {`a: "\ude00\ud83d"`, "x.yaml:1:4: /a: has half of a surrogate pair"},
		"half as a key":           {`"\ude00": 1`, "x.yaml:1:1: has half of a surrogate pair"},
		"number as a key":         {`! '5': 1`, "x.yaml:1:1: the key 5 is read as an integer"},
		"no octal":                {`a: !!int '0o8'`, `x.yaml:1:4: /a: "0o8" is not an integer`},
		"plain octal is a string": {`{a: !!int x}`, `"x" is not an integer`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, err := Decode("x.yaml", []byte(tc.in))
			if err == nil || !strings.Contains(err.Error(), tc.want) {
				t.Errorf("want %q, got %v", tc.want, err)
			}
		})
	}
}

// Another program's documents may hold halves alone; they are written as they were read.
func TestLenientKeepsHalves(t *testing.T) {
	t.Parallel()
	n, err := DecodeLenient("x.yaml", []byte(`a: "x\ude00\ud83d"`))
	if err != nil {
		t.Fatal(err)
	}
	if got, want := string(EncodeYAML(n)), "a: \"x\\uDE00\\uD83D\"\n"; got != want {
		t.Errorf("want %q, got %q", want, got)
	}
	if got, want := string(CanonicalJSON(n)), `{"a":"x\ude00\ud83d"}`; got != want {
		t.Errorf("want %s, got %s", want, got)
	}
}

func TestJoinSurrogates(t *testing.T) {
	t.Parallel()
	n, err := Decode("x.yaml", []byte("a: \"1\\ud83d\\ude002\U0001F600í\""))
	if err != nil {
		t.Fatal(err)
	}
	if got, want := JoinSurrogates(n.Get("a").Str()), "1\U0001F6002\U0001F600í"; got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}

// Escapes fold where the reference folds them: each half counts as one character.
func TestHalvesFoldAsTwoCharacters(t *testing.T) {
	t.Parallel()
	n, err := Decode("x.yaml", []byte(`a: "`+strings.Repeat(`\ud83d\ude00`, 8)+`"`))
	if err != nil {
		t.Fatal(err)
	}
	want := `a: "` + strings.Repeat(`\uD83D\uDE00`, 6) + `\uD83D\` + "\n  " + `\uDE00\uD83D\uDE00"` + "\n"
	if got := string(EncodeYAML(n)); got != want {
		t.Errorf("want %s, got %s", want, got)
	}
}
