package sanitize

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestWriter(t *testing.T) {
	t.Parallel()
	tests := []struct{ name, text, want string }{
		{"plain", "a: b :: c #[x] # #[y]\n", "a: b :: c #[x] # #[y]\n"},
		{"start", "::error::x", ": :error::x"},
		{"blanks", " \t\u00a0::error::x", " \t\u00a0: :error::x"},
		{"next line", "a\n::x::", "a\n: :x::"},
		{"carriage return", "a\r::x::\r\n::y::", "a\r: :x::\r\n: :y::"},
		{"separators", "a\u2028::x::\u2029::x::\u0085::x::\v::x::\f::x::", "a\u2028: :x::\u2029: :x::\u0085: :x::\v: :x::\f: :x::"},
		{"what does not show", "\u200b:\u200d:x", "\u200b:\u200d :x"},
		{"colour", "\x1b[31m::x::\x1b[0m", "\x1b[31m: :x::\x1b[0m"},
		{"older", "a ##[error]x ##[b]", "a ## [error]x ## [b]"},
		{"more hashes", "####[x]", "#### [x]"},
		{"hidden within", "#\u200b#\u200b[x]", "#\u200b#\u200b [x]"},
		{"coloured within", "#\x1b[0m#[x]", "#\x1b[0m# [x]"},
		{"second colon later", ": :x::", ": :x::"},
		{"bytes that are no text", "\xff::x\n\xff", "\xff::x\n\xff"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			var whole, bytewise strings.Builder
			if n, err := NewWriter(&whole).Write([]byte(tt.text)); err != nil || n != len(tt.text) {
				t.Errorf("Write = %d, %v", n, err)
			}
			w := NewWriter(&bytewise)
			for i := range len(tt.text) {
				if _, err := w.Write([]byte{tt.text[i]}); err != nil {
					t.Fatal(err)
				}
			}
			for _, got := range []string{whole.String(), bytewise.String()} {
				if diff := cmp.Diff(strings.ToValidUTF8(tt.want, "?"), strings.ToValidUTF8(got, "?")); diff != "" {
					t.Errorf("text (-want +got):\n%s", diff)
				}
			}
		})
	}
}

// JSON keeps its values.
func TestJSON(t *testing.T) {
	t.Parallel()
	want := map[string]any{"a": "##[error]x", "b": []any{"::x::"}}
	var b strings.Builder
	if err := json.NewEncoder(JSON(NewWriter(&b))).Encode(want); err != nil {
		t.Fatal(err)
	}
	var got map[string]any
	if err := json.Unmarshal([]byte(b.String()), &got); err != nil || strings.Contains(b.String(), "##[") {
		t.Errorf("%s: %v", b.String(), err)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("values (-want +got):\n%s", diff)
	}
}

var command = regexp.MustCompile(`(?m)^\s*::|##\[`)

func FuzzWriter(f *testing.F) {
	for _, seed := range []string{"::a::", "a\r ::b", "##[x", "#\u200b#[", "\x1b[1m::", "\xe2\x80"} {
		f.Add(seed, 1)
	}
	f.Fuzz(func(t *testing.T, text string, cut int) {
		var b strings.Builder
		w := NewWriter(&b)
		cut = min(max(cut, 0), len(text))
		_, _ = w.Write([]byte(text[:cut]))
		_, _ = w.Write([]byte(text[cut:]))
		if got := b.String(); command.MatchString(got) {
			t.Errorf("%q became %q", text, got)
		}
		for _, line := range EscapedLines(text) {
			if command.MatchString(line) {
				t.Errorf("%q has the line %q", text, line)
			}
		}
	})
}
