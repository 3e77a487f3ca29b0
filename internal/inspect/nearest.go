package inspect

import (
	"fmt"

	"github.com/gitopsctr/gitopsctr/internal/base/wording"
)

// suggest returns ", did you mean …?" when one of the candidates is close to what was typed, else "".
func suggest(typed string, candidates []string) string {
	if near := wording.Nearest(typed, candidates); near != "" {
		return fmt.Sprintf(", did you mean %q?", near)
	}
	return ""
}
