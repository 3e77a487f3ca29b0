package operation

import (
	"context"

	"github.com/gitopsctr/gitopsctr/internal/report"
	"github.com/gitopsctr/gitopsctr/internal/state/environment"
)

// A SettingsAdviser knows which edits of a promoted environment's own settings wait for a promotion. promote.Operation implements it.
type SettingsAdviser interface {
	// UnpromotedSettings returns the advice to promote the settings at a source commit, and the reasons why some cannot be promoted.
	// An empty revision is HEAD.
	UnpromotedSettings(ctx context.Context, view *environment.View, revision string) []*report.Explanation
}
