package resource

import (
	"github.com/gitopsctr/gitopsctr/internal/api/document"
	"github.com/gitopsctr/gitopsctr/internal/api/shape"
)

// Execution has the fields of a Policy that say how drivers run, and not what they may change. They have no stricter value, and enter no
// Unit or hash.
type Execution struct {
	// MaxRunning limits the Units that run at once, including those that only wait.
	MaxRunning int
	// Rollout is nil if the policy lacks the field.
	Rollout *Rollout
	// AfterFailure is "" if the policy lacks the field, which means AfterFailureRetry.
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
	count := func(path ...string) int {
		n, _ := policy.Path(path...).Int64()
		return int(n)
	}
	e := Execution{MaxRunning: count("maxRunning"), AfterFailure: AfterFailure(policy.Get("afterFailure").Str())}
	if policy.Has("rollout") {
		e.Rollout = &Rollout{
			StableSeconds: count("rollout", "stableSeconds"),
			Restarts:      count("rollout", "restarts"),
			LogLines:      count("rollout", "logLines"),
		}
	}
	return e
}

func executionFields() []shape.Field {
	const rollout = "When the pods of a chart or of manifests count as deployed. A key that is missing or 0 turns its rule off."
	return []shape.Field{
		shape.Added("maxRunning", shape.Integer(0, 1),
			"Maximum number of Units that run at once, including those that only wait for a cloud or a cluster. "+
				"The default is the number of CPUs."),
		shape.Added("rollout", shape.Object(rollout,
			shape.Omitted("stableSeconds", shape.Count(), "How long a new container must run without a restart."),
			shape.Omitted("restarts", shape.Count(), "Number of restarts after which a new container that exits again fails the deployment."),
			shape.Omitted("logLines", shape.Count(), "Number of last lines of a failing container that the job's log shows."),
		), rollout),
		shape.Added("afterFailure", shape.OneOf(string(AfterFailureRetry), string(AfterFailureWait)),
			"wait: the Action's pushes and schedules do not repeat a release that failed after its first change, "+
				"until the Unit or one of its producers changes. Default: retry."),
	}
}
