package transport

import "strings"

// pushRemedies are the default remedies for failed pushes.
var pushRemedies = map[Kind]string{
	Moved:         "another run published at the same time; run again",
	Protected:     "allow this identity to bypass the ruleset or branch protection of the ref, or configure a ref outside it; a GitHub App token can be given a bypass, the workflow's own token cannot",
	Denied:        "give the token the permission to write: in a workflow, permissions: contents: write; check also that the repository is not archived",
	HookDeclined:  "a server hook rejected the push with this message",
	Auth:          "pass a token (github-token input, or a Git credential helper) or an SSH key that the server knows, and its host key in known_hosts",
	NotFound:      "check the remote's URL and that the token may see the repository",
	UnknownCommit: "push the commit from a clone that has it",
	Quota:         "remove large files from the commit, or raise the limit on the server",
	Timeout:       "the outcome was checked on the remote; run again when the server answers",
	Unavailable:   "check the network and the server's status, then run again",
	Faltered:      "check the server's status, then run again",
	Limited:       "the server's rate limit is exceeded; run again later, or with a token that has a higher limit",
	NotGit:        "check the remote's URL, the token, and whether a proxy or a login page is in front of the server",
}

// readRemedies are the default remedies for failed reads.
var readRemedies = map[Kind]string{
	Denied:        "give the token the permission to read: in a workflow, permissions: contents: read",
	Moved:         pushRemedies[Moved],
	Auth:          pushRemedies[Auth],
	NotFound:      pushRemedies[NotFound],
	UnknownCommit: pushRemedies[UnknownCommit],
	Timeout:       "run again when the server answers",
	Unavailable:   pushRemedies[Unavailable],
	Limited:       pushRemedies[Limited],
	NotGit:        pushRemedies[NotGit],
}

// OnGitLab reports whether the remote seems to be on GitLab, by its host or by the job. It is a guess, for choosing advice.
func (r *Remote) OnGitLab() bool { return r.auth.onGitLab() }

func (a *authenticator) onGitLab() bool {
	return a != nil && (a.credentials.GitLabJob || strings.Contains(strings.ToLower(a.endpoint.Host), "gitlab"))
}

// gitLabRemedy returns the remedy for a refusal by GitLab over HTTP, where the default one would describe GitHub. It returns "" in other
// cases. scope is the scope of an access token that allows the request.
func (a *authenticator) gitLabRemedy(kind Kind, scope string) string {
	if a == nil || a.url == nil {
		return ""
	}
	switch onGitLab := a.onGitLab(); {
	case onGitLab && (kind == Auth || kind == Denied):
		return "set GITOPSCTR_TOKEN to a GitLab access token with the scope " + scope + ", and GITOPSCTR_TOKEN_URL=" + a.url.Scheme + "://" + a.url.Host + "/"
	case onGitLab && kind == Protected:
		return "allow the token's role to push to this protected branch, or configure a ref outside the rule"
	}
	return ""
}
