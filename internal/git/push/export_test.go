package push

import "time"

// TookLong has the last publication of a branch taken an hour.
func TookLong(q *Queue, ref string) {
	q.branch(ref).published(time.Now().Add(-time.Hour), time.Now(), nil)
}

// Waiting is how many updates of a branch wait for their turn.
func Waiting(q *Queue, ref string) int {
	branch := q.branch(ref)
	branch.mu.Lock()
	defer branch.mu.Unlock()
	return len(branch.waiting)
}
