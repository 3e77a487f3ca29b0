package driver

import "github.com/gitopsctr/gitopsctr/internal/api/resource"

// RolloutRules say how a driver judges the pods of a deployment, and what it may show of them.
type RolloutRules struct {
	Policy resource.Rollout
	// PublicLog is set if anyone can read the Unit's Log.
	PublicLog bool
	// CommandFollows, if set, reports whether a Command Unit runs after the Unit. It may replace the pods that a deployment cannot.
	CommandFollows func() bool
}
