package difference

import (
	"strings"
	"testing"
)

func TestValuesShowOnlyVersionsAndImages(t *testing.T) {
	t.Parallel()
	image := func(registry, digit string) string { return registry + "/web@sha256:" + strings.Repeat(digit, 64) }
	for _, c := range []struct{ name, before, after, want string }{
		{"equal values", `"16.3"`, `"16.3"`, ""},
		{"a version", `"16.3"`, `"16.4"`, "a: 16.3 -> 16.4"},
		{"a major version", `"16"`, `"17"`, "a: 16 -> 17"},
		{"versions without quotes", "16", "17.1", "a: 16 -> 17.1"},
		{"a PIN without quotes", "1234", "4321", "a changed"},
		{"only the quotes", "16", `"16"`, "a changed"},
		{"a password", "hunter2", "hunter3", "a changed"},
		{"a PIN", `"1234"`, `"4321"`, "a changed"},
		{"a password in place of a version", "v1", "hunter2", "a changed"},
		{"a mapping", "{b: v1, c: x, d: y}", "{b: v2, c: z, d: y}", "a.b: v1 -> v2; a.c changed"},
		{"an image", image("a.example", "1"), image("a.example", "2"), "a: web@111111111111 -> web@222222222222"},
		{"another registry", "a.example/web:1", "b.example/web:1", "a: a.example/web:1 -> b.example/web:1"},
	} {
		if got := Values(decode(t, "{a: "+c.before+"}"), decode(t, "{a: "+c.after+"}")).Plain(nil); got != c.want {
			t.Errorf("%s: want %q, got %q", c.name, c.want, got)
		}
	}
}

func TestASecretImageIsRedactedBeforeItIsAbbreviated(t *testing.T) {
	t.Parallel()
	const secret = "a.example/unannounced:2"
	why := Values(decode(t, "{a: a.example/web:1}"), decode(t, "{a: "+secret+"}"))
	want, got := "a: a.example/web:1 -> ***", why.Masked(strings.NewReplacer(secret, "***").Replace).Plain(nil)
	if got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}
