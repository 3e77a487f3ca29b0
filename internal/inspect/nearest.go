package inspect

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// suggest returns ", did you mean …?" if a candidate is close to the input, or "".
func suggest(typed string, candidates []string) string {
	if near := wording.Nearest(typed, candidates); near != "" {
		return fmt.Sprintf(", did you mean %q?", near)
	}
	return ""
}
