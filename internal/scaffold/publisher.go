package scaffold

import (
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/api/resource"
)

// release names the release that this binary belongs to, as "OWNER/NAME@v1.2.3". The Release workflow sets it with the linker, so
// that the files that a fork's binary writes name the fork. It is empty in other builds.
var release string

const upstream = "gitopsctr/gitopsctr"

// Publisher returns the repository that published this binary and the release's major tag. Outside a release, it returns the
// upstream repository and fallback.
func Publisher(fallback string) (repository, ref string) {
	repository, version, released := strings.Cut(release, "@")
	if !released {
		return upstream, fallback
	}
	major, _, _ := strings.Cut(version, ".")
	return repository, major
}

// IsRelease reports whether this binary belongs to a release, whose Action is published.
func IsRelease() bool { return release != "" }

// Repository returns the repository that published this binary, as "OWNER/NAME".
func Repository() string {
	repository, _ := Publisher("")
	return repository
}

// manualURL returns the address of a page of the manual, given as a path below docs.
func manualURL(page string) string {
	repository, ref := Publisher("HEAD")
	return "https://github.com/" + repository + "/blob/" + ref + "/docs/" + page
}

// schemaURL returns the address from which editors load the schema of an authored document. Stored documents name the schemas of
// the Python implementation instead, which lack the added kinds and fields.
func schemaURL(gvk resource.GVK, profile resource.Profile) string {
	repository, ref := Publisher("HEAD")
	return "https://raw.githubusercontent.com/" + repository + "/" + ref + "/schemas/" + resource.SchemaPath(gvk, profile)
}
