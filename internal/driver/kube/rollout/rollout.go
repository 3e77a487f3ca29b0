// Package rollout explains why workloads do not become ready, from the status of their pods and from warning Events
// (docs/spec/kubernetes.md, "Causes of a failed rollout"). It only reads, and never decides the result of a wait. It does not read
// container logs or termination messages, which may contain secrets that gitopsctr cannot redact.
package rollout

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/driver/kube/cluster"
	"github.com/gitopsctr/gitopsctr/internal/driver/kube/manifest"
)

const (
	pollInterval = 5 * time.Second
	// readTimeout bounds the last inspection, which delays the report of a failure.
	readTimeout = 15 * time.Second
)

// Observe calls wait, and meanwhile logs each new cause that keeps one of the objects from becoming ready. It ignores objects that
// are not workloads. If wait fails, Observe returns its error, and the causes as a suffix for the message.
func Observe(ctx context.Context, c *cluster.Cluster, objects []manifest.ID, log func(line string), wait func() error) (string, error) {
	o := &observer{reader: reader{c}, log: log, logged: map[string]bool{}, causes: map[manifest.ID][]cause{},
		workloads: slices.DeleteFunc(slices.Clone(objects), func(id manifest.ID) bool { return !id.IsWorkload() })}
	polling, stop := context.WithCancel(ctx)
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		o.poll(polling)
	}()
	err := wait()
	stop()
	<-stopped
	if err == nil {
		return "", nil
	}
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	o.failed = true
	o.inspect(ctx)
	return o.summary(), err
}

// An observer holds the findings of one wait.
type observer struct {
	reader    reader
	workloads []manifest.ID
	log       func(string)
	logged    map[string]bool
	// causes has the latest findings for each workload that is not ready. They outlast its pods, which a failed Job may delete.
	causes map[manifest.ID][]cause
	// failed is set once the wait has failed.
	failed bool
}

func (o *observer) poll(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(pollInterval):
			o.inspect(ctx)
		}
	}
}

// inspect updates the causes. A workload that cannot be read keeps its earlier ones.
func (o *observer) inspect(ctx context.Context) {
	for _, id := range o.workloads {
		live, err := o.reader.cluster.Get(ctx, id)
		if err != nil || live == nil {
			continue
		}
		if isDone(live) {
			delete(o.causes, id)
			continue
		}
		causes, err := o.reader.causesOf(ctx, live)
		if cluster.IsDenied(err) {
			o.logOnce("NOTE    these credentials may not list pods in " + id.Namespace + ", so the causes of a failed rollout are not shown")
		}
		if !o.failed {
			causes = slices.DeleteFunc(causes, isProvisional)
		}
		if len(causes) > 0 {
			o.causes[id] = causes
		}
		for _, c := range causes {
			o.logOnce("CAUSE   " + c.String())
		}
	}
}

func (o *observer) logOnce(line string) {
	if !o.logged[line] {
		o.logged[line] = true
		o.log(line)
	}
}

func (o *observer) summary() string {
	var text strings.Builder
	for _, id := range o.workloads {
		for _, c := range o.causes[id] {
			text.WriteString("; " + c.String())
		}
	}
	return text.String()
}
