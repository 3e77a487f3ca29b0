package resource

import (
	"cmp"

	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// Execution has the fields of a Policy that say how drivers run, and not what they may change. They have no stricter value, and enter no
// Unit or hash.
type Execution struct {
	// MaxRunning limits the Units that run at once, including those that only wait.
	MaxRunning   int
	Rollout      Rollout
	AfterFailure AfterFailure
}

// AfterFailure says what pushes and schedules do with a Unit whose release has failed.
type AfterFailure string

// The values of AfterFailure.
const (
	AfterFailureRetry AfterFailure = "retry"
	AfterFailureWait  AfterFailure = "wait"
)

// Rollout says how the drivers for Kubernetes judge the pods of a deployment. A field of 0 turns its rule off.
type Rollout struct {
	StableSeconds, Restarts, LogLines int
}

func executionOf(policy *document.Node) Execution {
	count := func(fallback int, path ...string) int {
		if n, isSet := policy.Path(path...).Int64(); isSet {
			return int(n)
		}
		return fallback
	}
	return Execution{
		MaxRunning:   count(10, "maxRunning"),
		AfterFailure: cmp.Or(AfterFailure(policy.Get("afterFailure").Str()), AfterFailureWait),
		Rollout: Rollout{
			StableSeconds: count(10, "rollout", "stableSeconds"),
			Restarts:      count(4, "rollout", "restarts"),
			LogLines:      count(0, "rollout", "logLines"), // a log can contain secrets
		},
	}
}

func executionFields() []shape.Field {
	const rollout = "When the pods of a chart or of manifests count as deployed. A key that is 0 turns its rule off."
	return []shape.Field{
		shape.Added("maxRunning", shape.Integer(0, 1),
			"Maximum number of Units that run at once, including those that only wait for a cloud or a cluster. Default: 10."),
		shape.Added("rollout", shape.Object(rollout,
			shape.Omitted("stableSeconds", shape.Count(), "How long a new container must run without a restart. Default: 10."),
			shape.Omitted("restarts", shape.Count(), "Number of restarts after which a new container that exits again fails the deployment. Default: 4."),
			shape.Omitted("logLines", shape.Count(), "Number of last lines of a failing container that the job's log shows. Default: 0."),
		), rollout),
		shape.Added("afterFailure", shape.OneOf(string(AfterFailureRetry), string(AfterFailureWait)),
			"wait: the Action's pushes and schedules do not repeat a release that failed after its first change, "+
				"until the Unit or one of its producers changes; retry lets them. Default: wait."),
	}
}
