package expression_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

func TestFormatIsMeasuredBeforeItIsBuilt(t *testing.T) {
	t.Parallel()
	const valueSize = 4 << 20
	result := document.NewMap(document.NewField("v", document.NewString(strings.Repeat("x", valueSize))))
	for name, test := range map[string]struct {
		references, slots int
		fits              bool
	}{
		"a string of the largest size":       {1, document.MaxSize / valueSize, true},
		"one slot more":                      {1, document.MaxSize/valueSize + 1, false},
		"a string that no machine can hold":  {1, 1_000_000, false},
		"strings that only fit individually": {20, 1, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			reference := fmt.Sprintf(`{"fromReceipt":{"unit":"net","pointer":"/v","format":%q}}`, strings.Repeat("{}", test.slots))
			list := parse(t, "["+strings.Repeat(reference+",", test.references)+"0]")
			r, err := expression.Resolve("/v", "me", list, &evidence{receipts: map[string]*document.Node{"net": result}}, false)
			if len(r.Missing) > 0 {
				err = r.Missing[0].Err
			}
			refused := err != nil && strings.Contains(err.Error(), "more than 32 MiB")
			if (r.Value != nil) != test.fits || refused == test.fits {
				t.Errorf("want that it fits: %t, got the error %v", test.fits, err)
			}
		})
	}
}
