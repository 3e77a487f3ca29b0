package registry

import (
	"fmt"
	"testing"
)

func TestSyntaxOfARepository(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"example.test/team/app":  "",
		"localhost/app":          "",
		"registry:5000/app":      "",
		"":                       "is empty",
		"example.test":           `"example.test" is not a repository`,
		"example.test/App":       `"example.test/App" is not a repository`,
		"example.test/app:1":     `"example.test/app:1" is not a repository`,
		"https://example.test/a": `"https://example.test/a" is not a repository`,
		"team/app":               `"team/app" names no registry: "team" has neither a dot nor a port`,
	} {
		r, err := ParseRepository(text)
		if want == "" && (err != nil || r.Text != text) || want != "" && fmt.Sprint(err) != want {
			t.Errorf("%q: want the error %q, got %q and %v", text, want, r.Text, err)
		}
	}
}
