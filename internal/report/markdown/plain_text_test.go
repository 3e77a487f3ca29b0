package markdown

import (
	"math/rand/v2"
	"strings"
	"testing"
)

func TestPlainTextReversesEscaping(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	pieces := append(strings.Fields("a é ` `` \\ * _ [ ] # @ $1 < & &amp; &#8203; GH- :// \""), "a b", "a\nb", "a\tb")
	for range 500 {
		text := ""
		for range 1 + random.IntN(6) {
			text += pieces[random.IntN(len(pieces))]
		}
		want := strings.Join(strings.Fields(strings.Repeat(text+" ", 3)), " ")
		if got := plainText(codeSpan(text) + " " + inline(text) + " " + codeSpan(text)); got != want {
			t.Fatalf("want %q, got %q", want, got)
		}
	}
}

func TestJobHeadlineIsTheFirstFailure(t *testing.T) {
	t.Parallel()
	const want = "❌ Rollback of prod failed"
	if got := JobHeadline(Listing("Resources", ""), Failure("rollback", "prod", nil, Options{})); got != want {
		t.Errorf("want %q, got %q", want, got)
	}
}
