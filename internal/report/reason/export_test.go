package reason

// Samples returns a reason of each kind, and a wait for each cause.
func Samples() (all []List) {
	for kind := range Kind(len(wordings)) {
		all = append(all, sample(kind))
	}
	for cause := range awaitedFor {
		all = append(all, Wait{Cause: cause}.List(), NowWaits.Quoting(Wait{Cause: cause, Producer: "db", File: "stacks/a.yaml"}.List()))
	}
	return all
}
