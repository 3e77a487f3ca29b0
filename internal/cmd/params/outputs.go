package params

// An Output is an output of the Action.
type Output struct{ Name, Text string }

// Outputs lists the outputs in the order of action.yml.
var Outputs = []Output{
	{"result", "The worst result of the step's operations. One of unchanged, clean, planned, published, proposed, stale, held, waiting, drifted, failed."},
	{"headline", "The first line of the job summary as redacted plain text, also if the step fails; empty if there is no summary. " +
		"Its wording may change. Pass it to a script through env."},
	{"reconciled", "\"true\" when the step moved a branch, ran a driver that changed something or deleted a Unit, else \"false\". Also set if the step fails."},
	{"desired-revision", "Commit of the desired branch that the step ended with."},
	{"observed-revision", "Commit of the observed branch that the step ended with."},
	{"changed-units", "JSON list of the Units that the step changed, proposes to change, or that its plan would change."},
	{"waiting-units", "JSON list of the waiting Units."},
	{"failed-units", "JSON list of the Units that failed."},
	{"drifted-units", "JSON list of the Units that have drifted."},
	{"waiting", "Alias of waiting-units."},
	{"failed", "Alias of failed-units."},
	{"drifted", "Alias of drifted-units."},
	{"drivers-ran", "JSON list of the Units whose driver ran, in order."},
	{"change-revision", "Commit that was published or proposed."},
	{"target-ref", "Desired branch that the change is for."},
	{"candidate-ref", "Branch of the proposed change; empty when it was published directly."},
	{"change-status", "One of published, created, existing, manual."},
	{"change-url", "URL of the pull request, or empty."},
	{"candidate-revision", "From promote, the proposed commit; empty when it was published directly."},
	{"source-desired-revision", "From promote, the commit of the source environment's desired branch."},
	{"rollback-revision", "From the preview of a rollback, the desired commit that it would restore."},
	{"previewed-effects", "From route, digests of the effects that its preview of a manual run shows; not set if the preview failed."},
	{"active", "From prepare, \"true\" when the environment has a desired state, else \"false\"."},
	{"matrix", "From prepare with shards, a matrix for jobs that each converge the row's units. From route and deliver, the environments of the next stage."},
	{"next", "From route and deliver, the number of the stage that may start; not set if there is none."},
	{"next-environments", "From route and deliver, the environments of that stage as quoted names with commas between them. Unlike matrix it has no brackets, so it survives as a job output when a secret is multi-line JSON."},
	{"destroys", "From plan, the number of resources to destroy or replace plus Units to delete."},
	{"changes", "From plan and converge, a JSON object that counts changed resources by action: create, update, replace, destroy, forget, move and import."},
	{"plan-json", "From plan and verify with a report directory, the path of the whole result as JSON, relative to the workspace."},
	{"json", "From status and get, the result as JSON on one line, up to 900 kB."},
	{"comment-url", "From plan, the URL of the comment on the pull request; empty when there is none."},
}
