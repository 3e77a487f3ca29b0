package kube

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/gitopsctr/gitopsctr/internal/base/hosttest"
	"github.com/gitopsctr/gitopsctr/internal/driver"
)

func manyConfigMaps(n int, data string) string {
	var b strings.Builder
	for i := range n {
		b.WriteString(configMap(fmt.Sprint("c", i), data))
	}
	return b.String()
}

// TestManyObjects has enough objects to be read with a list request.
func TestManyObjects(t *testing.T) {
	hosttest.Full(t)
	c := newCluster(t)
	first := c.deliver(c.unit(manyConfigMaps(40, "x: one"), direct, nil))
	c.contains(c.plan(c.next(first, manyConfigMaps(41, "x: one"), direct)), "[1 to create]")
	c.contains(c.deliver(c.next(first, manyConfigMaps(30, "x: two"), direct)).Changes.String(), "30 to update, 10 to destroy")
	if got := len(c.uids(configMaps)); got != 30 || c.value("c29", "x") != "two" {
		t.Errorf("want 30 updated objects, got %d", got)
	}
}

// BenchmarkDelivery reports the time for 500 objects as a ratio to kubectl apply --server-side.
func BenchmarkDelivery(b *testing.B) {
	steps := []struct {
		name, data    string
		ours, kubectl time.Duration
	}{{name: "create", data: "x: one"}, {name: "unchanged", data: "x: one"}, {name: "update", data: "x: two"}}
	connect(b).kubectlApply(configMap("warm-cache", ""), "--server-side")
	for b.Loop() {
		c, native := connect(b), connect(b)
		var last driver.Result
		for i, step := range steps {
			manifests := manyConfigMaps(500, step.data)
			u := c.next(last, manifests, direct)
			start := time.Now()
			last = c.deliver(u)
			middle := time.Now()
			native.kubectlApply(manifests, "--server-side")
			steps[i].ours += middle.Sub(start)
			steps[i].kubectl += time.Since(middle)
		}
	}
	for _, step := range steps {
		b.ReportMetric(step.ours.Seconds()/step.kubectl.Seconds(), step.name+"/kubectl")
	}
}
