package inspect

import "github.com/gitopsctr/gitopsctr/internal/base/wording"

// suggest returns ", did you mean …?" if a candidate is close to the input, or "".
func suggest(typed string, candidates []string) string {
	if near := wording.Nearest(typed, candidates); near != "" {
		return ", " + wording.Suggestion(near)
	}
	return ""
}
