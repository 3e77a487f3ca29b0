package transport

import (
	"context"
	"errors"
	"net"
	"net/http"
	"strings"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/transport"
	githttp "github.com/go-git/go-git/v5/plumbing/transport/http"
)

// classify determines the kind of a failure from the error's type or, failing that, from the server's message.
func classify(err error, detail string) Kind {
	var netError net.Error
	var status *githttp.Err
	var command *commandError
	if unexpected, ok := errors.AsType[*plumbing.UnexpectedError](err); ok { // does not unwrap by itself
		err = errors.Join(err, unexpected.Err)
	}
	text := strings.ToLower(detail)
	if refused, ok := errors.AsType[*responseError](err); ok {
		switch {
		case refused.response.status == http.StatusTooManyRequests,
			refused.response.status == http.StatusForbidden && (refused.response.after > 0 || strings.Contains(text, "rate limit")):
			return Limited
		case refused.response.notGit:
			return NotGit
		}
	}
	switch {
	case errors.Is(err, context.DeadlineExceeded), errors.As(err, &netError) && netError.Timeout():
		return Timeout
	case errors.As(err, &status):
		return kindOfStatus(status.StatusCode())
	case errors.Is(err, transport.ErrAuthenticationRequired):
		return Auth
	case strings.Contains(text, "handshake failed") && (strings.Contains(text, "eof") || strings.Contains(text, "connection reset")):
		return Unavailable // a dropped connection, not a rejected key
	}
	for _, p := range phrases {
		for _, phrase := range p.any {
			if strings.Contains(text, phrase) {
				return p.kind
			}
		}
	}
	switch {
	case errors.Is(err, transport.ErrAuthorizationFailed):
		return Denied
	case errors.Is(err, transport.ErrRepositoryNotFound):
		return NotFound
	case errors.As(err, &netError):
		return Unavailable
	case errors.As(err, &command) && command.reason == "failure": // GitHub's storage could not commit the update
		return Faltered
	}
	return Other
}

func kindOfStatus(code int) Kind {
	switch {
	case code == http.StatusRequestEntityTooLarge:
		return Quota
	case code == http.StatusTooManyRequests:
		return Limited
	case code == http.StatusRequestTimeout, code >= http.StatusInternalServerError: // 408 is the server's timeout, not ours
		return Unavailable
	}
	return Other
}

// phrases classify lower-case server messages; the first match wins. The order matters, because forges report branch
// protection as a declined hook and a race as a failed update.
//
// "non-fast-forward" does not indicate a race: a push names the old commit, so the server has refused the kind of update.
var phrases = [...]struct {
	kind Kind
	any  []string
}{
	{Faltered, []string{"can be created or updated due to timeout"}}, // GitHub's search for workflow files
	{Protected, []string{
		"gh006", "gh013", "protected branch", "protected ref", "rule violations", "push rule", "branch is protected",
		"not allowed to push code to protected", "cannot force-push to this", "not update more than",
		"create or update workflow", "if workflow can be created or updated",
	}},
	{Quota, []string{
		"gh001", "file size limit", "large files detected", "disk quota", "no space left", "size limit", "exceeded your quota",
		"quota exceeded", "maximum allowed size", "pack exceeds",
	}},
	{Other, []string{"exists; cannot create"}},
	{Moved, []string{
		"fetch first", "stale info", "incorrect old value", "reference already exists",
		"remote ref updated", "cannot lock ref", "but expected", "failed to lock", "needs merge", "ref is at",
		"remote ref is at", "unable to resolve reference",
	}},
	{HookDeclined, []string{"hook declined", "hook rejected", "declined by hook"}},
	{Auth, []string{
		"authentication required", "authentication failed", "invalid credentials", "bad credentials", "permission denied (publickey",
		"unable to authenticate", "handshake failed", "could not read username", "invalid username or",
		"host key", "knownhosts", "known_hosts", "ssh agent", "ssh_auth_sock",
	}},
	{Denied, []string{
		"write access", "not allowed to push", "denied to", "access denied", "read-only", "read only",
		"archived", "deletion of the current branch", "deletion prohibited", "forbidden", "resource not accessible",
		"deny updating a hidden ref", "denying", "insufficient permission",
	}},
	{UnknownCommit, []string{"not our ref"}},
	{NotFound, []string{
		"repository not found", "does not appear to be a git repository", "no such repository",
		"does not exist or you do not have access", "could not be found",
	}},
	{NotGit, []string{"invalid pkt-len found"}},
	{Timeout, []string{"timeout", "timed out", "deadline exceeded"}},
	{Unavailable, []string{
		"connection refused", "connection reset", "no such host", "broken pipe", "unexpected eof", "network is unreachable",
		"no route to host", "temporarily unavailable", "internal server error", "bad gateway", "try again", "early eof",
		"hung up unexpectedly", "server misbehaving", "tls handshake", "file already closed",
		"connection ended before", "empty git-upload-pack given",
		"could not resolve hostname", "connection closed by", "closed by remote host",
	}},
}
