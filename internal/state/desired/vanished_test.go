package desired

import (
	"fmt"
	"strings"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/api/expression"
)

// readerOf returns the input for the plan of a published Unit that has a reference several times, and the counter of its lookups.
func readerOf(t testing.TB, reference string, count int) (in Input, lookups *int) {
	t.Helper()
	var variables []string
	for i := range count {
		variables = append(variables, fmt.Sprintf("v%d: %s", i, reference))
	}
	s := world(t)
	s.source["app/main.tf"] = ""
	s.authored["app.yaml"] = terraformUnit("app", strings.Join(variables, "\n"))
	in, lookups = s.input(t), new(int)
	for i := range in.Declarations {
		in.Declarations[i].Published = true
	}
	in.Predictions.Planned = func(string) (expression.Evidence, bool) {
		*lookups++
		return expression.Evidence{}, false
	}
	return in, lookups
}

const readsHost = "{fromReceipt: {unit: net, pointer: /outputs/host}}"

// Each lookup examines all references to its producer, so one for each reference would be quadratic in their number, or worse.
func TestProducerIsLookedUpOnce(t *testing.T) {
	t.Parallel()
	for name, reference := range map[string]string{
		"a Receipt":   readsHost,
		"an Artifact": `{"fromArtifact": {` + imageRef + `,"pointer":"/images/app/uri"}}`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			in, lookups := readerOf(t, reference, 20)
			c, err := Resolve(t.Context(), in)
			check(t, err)
			if c.Unit("app") == nil || *lookups != 1 {
				t.Errorf("want a resolved Unit after 1 lookup, got %d lookups and the waits %v", *lookups, c.Blocks)
			}
		})
	}
}

// BenchmarkReferencesOfOneUnit resolves a Unit that may keep its values: the cost of a reference must not grow with their number.
//
//	go test -bench=ReferencesOfOneUnit -run='^$' ./internal/state/desired
func BenchmarkReferencesOfOneUnit(b *testing.B) {
	for _, count := range []int{40, 400} {
		b.Run(fmt.Sprintf("references=%d", count), func(b *testing.B) {
			in, _ := readerOf(b, readsHost, count)
			for b.Loop() {
				_, err := Resolve(b.Context(), in)
				check(b, err)
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(count), "ns/reference")
		})
	}
}
