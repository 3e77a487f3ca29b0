// Package imageref splits references to container images. It validates nothing, because manifests and Dockerfiles often have a
// placeholder in a reference, which the parsers of registry clients refuse.
package imageref

import "strings"

// A Reference is NAME[:TAG][@DIGEST]. The Name includes the registry and its port.
type Reference struct{ Name, Tag, Digest string }

// Parse splits a reference. A tag that starts with "$" may contain colons, as ${TAG:-latest} does.
func Parse(text string) Reference {
	tagged, digest, _ := strings.Cut(text, "@")
	start := strings.LastIndex(tagged, "/") + 1
	colon := strings.Index(tagged[start:], ":$")
	if colon < 0 {
		colon = strings.LastIndex(tagged[start:], ":")
	}
	if colon < 0 {
		return Reference{Name: tagged, Digest: digest}
	}
	return Reference{Name: tagged[:start+colon], Tag: tagged[start+colon+1:], Digest: digest}
}

// String joins the parts that are set.
func (r Reference) String() string {
	text := r.Name
	if r.Tag != "" {
		text += ":" + r.Tag
	}
	if r.Digest != "" {
		text += "@" + r.Digest
	}
	return text
}
