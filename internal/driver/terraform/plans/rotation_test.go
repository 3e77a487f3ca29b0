package plans

import (
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func TestRotatedSecretInAString(t *testing.T) {
	t.Parallel()
	const old, current = "471147114711", "999988887777"
	for name, tt := range map[string]struct{ before, after string }{
		"digits":                  {`SECRET`, `SECRET`},
		"quoted":                  {`"SECRET"`, `"SECRET"`},
		"a number in JSON":        {`{"pin":SECRET,"size":"stays-visible"}`, `{"pin":SECRET,"size":"large"}`},
		"a number in a list":      {`[SECRET]`, `[SECRET]`},
		"moved into a new map":    {`{"password":"SECRET","size":"stays-visible"}`, `{"db":{"password":"SECRET"}}`},
		"moved to another map":    {`{"a":{"key":"SECRET"},"b":{}}`, `{"a":{},"b":{"key":"SECRET"}}`},
		"renamed":                 {`{"password":"SECRET"}`, `{"db_password":"SECRET"}`},
		"moved into a list":       {`{"password":"SECRET"}`, `[{"password":"SECRET"}]`},
		"beside the same setting": {`{"a":{"value":"stays-visible"},"b":{"value":"SECRET"}}`, `{"a":{"value":"x"},"b":{"value":"SECRET"}}`},
	} {
		mask := driver.NewMasker(current)
		maskRotated(mask, document.NewString(strings.ReplaceAll(tt.before, "SECRET", old)),
			document.NewString(strings.ReplaceAll(tt.after, "SECRET", current)))
		if want, got := "*** stays-visible", mask.String(old+" stays-visible"); got != want {
			t.Errorf("%s: want %q, got %q", name, want, got)
		}
	}
}
