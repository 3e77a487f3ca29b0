package cluster

import (
	"errors"
	"testing"
)

func TestRemedy(t *testing.T) {
	for message, want := range map[string]bool{
		`metadata.labels: Invalid value: "shop@sha256:ab": must be no more than 63 bytes`: true,
		`spec.selector.matchLabels: Invalid value: "shop@sha256_ab": a valid label must`:  true,
		`spec.selector: Invalid value: "shop@sha256:ab": a valid label must`:              true,
		`metadata.labels: Invalid value: "team@example.test": a valid label must`:         false,
		`spec.containers[0].image: Invalid value: " shop@sha256:ab": must not have`:       false,
	} {
		if got := Remedy(errors.New(message)); (got != "") != want {
			t.Errorf("%s: want a remedy: %t, got %q", message, want, got)
		}
	}
}
