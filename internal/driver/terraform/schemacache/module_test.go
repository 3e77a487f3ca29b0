package schemacache

import (
	"os"
	"regexp"
	"testing"

	"github.com/gitopsctr/gitopsctr/internal/driver/terraform/tools"
)

// An untested release gets no schemas for modules with encryption, so an update of the image would otherwise slow those down unnoticed.
func TestOpenTofuOfTheImageIsSupported(t *testing.T) {
	t.Parallel()
	dockerfile, err := os.ReadFile("../../../../Dockerfile")
	if err != nil {
		t.Fatal(err)
	}
	match := regexp.MustCompile(`(?m)^FROM \S+:(\d+\.\d+\.\d+)\S* AS tofu$`).FindSubmatch(dockerfile)
	if match == nil {
		t.Fatal("the Dockerfile names no version of OpenTofu")
	}
	if version := string(match[1]); !Supports(version) || IsUntested(tools.OpenTofu, version) {
		t.Errorf("the image has OpenTofu %s; test the cache with it, and raise newestTested", version)
	}
}
