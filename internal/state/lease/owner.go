package lease

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/records"
	"github.com/gitopsctr/gitopsctr/internal/base/platform"
)

// localRun stands for the run id outside of a workflow.
const localRun = "local"

// An Owner identifies the holder of a lease.
type Owner struct {
	// Run is the ID of the workflow run, or "" outside a workflow. Attempt is its attempt number; "" means the first.
	Run, Attempt string
	Host         string
	PID          int
}

// String returns the written form, for example "9001-2-runnerhost-77".
func (o Owner) String() string {
	return fmt.Sprintf("%s-%s-%s-%d", cmp.Or(o.Run, localRun), cmp.Or(o.Attempt, "1"), o.Host, o.PID)
}

// ParseOwner parses the result of Owner.String. It returns false for any other text, which is still a valid owner of a lease.
func ParseOwner(s string) (Owner, bool) {
	run, rest, ok := strings.Cut(s, "-")
	attempt, rest, ok2 := strings.Cut(rest, "-")
	host, process, ok3 := strings.CutLast(rest, "-")
	if !ok || !ok2 || !ok3 {
		return Owner{}, false
	}
	pid, err := strconv.Atoi(process)
	if err != nil || pid <= 0 {
		return Owner{}, false
	}
	if run == localRun {
		run = ""
	}
	return Owner{Run: run, Attempt: attempt, Host: host, PID: pid}, true
}

// A Holder says what is known about the process that owns a lease.
type Holder string

// The holders.
const (
	Unknown   Holder = "unknown"   // it may still run
	Ours      Holder = "ours"      // this very process
	Running   Holder = "running"   // a process that runs on this host
	Abandoned Holder = "abandoned" // an exited process of this host, whose children may still run
)

// HolderOf classifies a lease's owner as seen from self. It checks process IDs only for local runs on this host.
func HolderOf(l *records.EffectLease, self string) Holder {
	if l.Owner == self {
		return Ours
	}
	owner, ok := ParseOwner(l.Owner)
	us, known := ParseOwner(self)
	if !ok || !known {
		return Unknown
	}
	bothLocal := owner.Run == "" && us.Run == ""
	if !bothLocal || owner.Host != us.Host {
		return Unknown
	}
	if platform.Gone(owner.PID) {
		return Abandoned
	}
	return Running
}
