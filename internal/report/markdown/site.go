package markdown

import (
	"net/url"
	"regexp"
	"strings"

	"github.com/gitopsctr/gitopsctr/internal/report"
)

// A site builds the URLs of a repository's pages. The zero site returns "".
type site struct{ base string }

// newSite returns the site of a repository ("owner/name"), or the zero site if the server or the repository is invalid.
func newSite(server, repository string) site {
	u, err := url.Parse(server)
	if err != nil {
		return site{} // links are optional
	}
	isHTTP := u.Scheme == "https" || u.Scheme == "http"
	usable := isHTTP && u.Host != "" && u.User == nil
	owner, name, ok := strings.Cut(repository, "/")
	if !ok || !usable {
		return site{}
	}
	base := u.Scheme + "://" + u.Host + strings.TrimRight(u.EscapedPath(), "/")
	return site{base + "/" + url.PathEscape(owner) + "/" + url.PathEscape(name)}
}

// blob returns the URL of a file at a commit, or "" if it cannot be linked.
func (s site) blob(rev, path string) string {
	if s.base == "" || path == "" || !commitID.MatchString(rev) {
		return ""
	}
	segments := strings.Split(path, "/")
	for i := range segments {
		segments[i] = url.PathEscape(segments[i])
	}
	return s.base + "/blob/" + rev + "/" + strings.Join(segments, "/")
}

// commitID matches the revisions that may be linked. Others are unpublished, or untrusted text.
var commitID = regexp.MustCompile(`^([0-9a-f]{40}|[0-9a-f]{64})$`)

func (s site) commit(rev string) string {
	if s.base == "" || !commitID.MatchString(rev) {
		return ""
	}
	return s.base + "/commit/" + rev
}

// commitLink renders an abbreviated revision, as a link if it is a commit.
func (s site) commitLink(rev string) string {
	return link(codeSpan(report.Abbreviate(rev)), s.commit(rev))
}

var workflowRunPath = regexp.MustCompile(`^/actions/runs/\d+(/attempts/\d+)?$`)

// workflowRun returns address if it is a workflow run of this repository, and "" otherwise. The address is untrusted,
// because it was read from a branch.
func (s site) workflowRun(address string) string {
	if path, ok := strings.CutPrefix(address, s.base); ok && s.base != "" && workflowRunPath.MatchString(path) {
		return address
	}
	return ""
}

// release renders the name of a release for a table cell, as a link to its commit.
func (s site) release(name report.ReleaseName) string {
	return link(cellCode(shorten(name.Shortened(report.LongestSubject).String(), 1000)), s.commit(name.Revision))
}
