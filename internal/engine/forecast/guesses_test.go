package forecast

import (
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
)

func TestLastValueThatLacksAnUnknownPart(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]bool{
		`{"orders": "a"}`: true, `{"mail": null}`: true, `{"mail": ""}`: true, `{"mail": {}}`: true, `{"mail": []}`: true,
		`{"mail": "a", "orders": ""}`: false, `{"mail": 0}`: false, `{"mail": false}`: false,
	} {
		last, err := document.DecodeLenient("last.json", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		if got := lacksParts(last, []string{"/mail"}); got != want {
			t.Errorf("%s: want %t, got %t", text, want, got)
		}
	}
}
