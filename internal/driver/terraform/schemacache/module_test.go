package schemacache

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/mod/semver"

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
	page, err := os.ReadFile("../../../../docs/internals/performance.md")
	if err != nil {
		t.Fatal(err)
	}
	version := string(match[1])
	isDocumented := strings.Contains(string(page), "the image's OpenTofu "+semver.MajorMinor("v" + version)[1:])
	if !Supports(version) || IsUntested(tools.OpenTofu, version) != isDocumented {
		t.Errorf("the image has OpenTofu %s; test the cache with it and raise newestTested, or else name it in performance.md", version)
	}
}
