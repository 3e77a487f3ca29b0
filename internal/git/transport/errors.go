package transport

import (
	"fmt"
	"time"
)

// A Kind classifies the failure of a remote operation.
type Kind string

// The kinds of failure. NotGit is transient because gateways serve error pages during outages.
const (
	Moved         Kind = "moved"          // the ref is not where we expected it
	Locked        Kind = "locked"         // a stale lock file on the server
	Protected     Kind = "protected"      // a branch protection or ruleset refuses the push
	Denied        Kind = "denied"         // the credentials are known but not allowed to do this
	HookDeclined  Kind = "hook-declined"  // a hook of the server refuses the push
	Auth          Kind = "auth"           // credentials are missing or wrong
	NotFound      Kind = "not-found"      // no such repository, or it is hidden from these credentials
	UnknownCommit Kind = "unknown-commit" // the repository does not have a requested commit, or does not serve it
	Quota         Kind = "quota"          // a size or storage limit is exceeded
	Timeout       Kind = "timeout"        // no answer within the time limit
	Unavailable   Kind = "unavailable"    // a server or network failure
	Faltered      Kind = "faltered"       // the server could not complete a push, and may accept it later or with fewer refs
	Limited       Kind = "limited"        // a rate limit is exceeded
	Certificate   Kind = "certificate"    // the server's certificate is not trusted
	NotGit        Kind = "not-git"        // a web page came instead of Git's protocol
	Other         Kind = "other"
)

// Transient reports whether a retry can succeed without the user's intervention.
func (k Kind) Transient() bool {
	switch k {
	case Moved, Timeout, Unavailable, Faltered, Limited, NotGit:
		return true
	}
	return false
}

// appliesOnlyToPushes reports whether a fetch cannot fail in this way.
func (k Kind) appliesOnlyToPushes() bool {
	switch k {
	case Moved, Protected, HookDeclined, Faltered:
		return true
	}
	return false
}

// A PushError reports a failed push. The remote is unchanged, unless Detail reports that the outcome could not be checked.
type PushError struct {
	Kind   Kind
	Ref    string // short branch name
	Detail string // the server's message, secrets removed
	Fix    string // the remedy
	// LockFile reports that a lock file on the server blocked the push.
	LockFile bool
	// Unconfirmed reports that the connection ended before the server sent the result.
	Unconfirmed bool

	cause error
	after time.Duration // the requested wait, or 0
}

// Error returns the ref, the server's message, and the remedy.
func (e *PushError) Error() string {
	return sentence(fmt.Sprintf("publish %s", e.Ref), e.Detail, e.Fix)
}

// Unwrap returns the context's error when the push was cancelled or timed out.
func (e *PushError) Unwrap() error { return e.cause }

// MarkMoved reclassifies the failure as a lost race.
func (e *PushError) MarkMoved() {
	e.Kind = Moved
	e.Fix = pushRemedies[Moved]
}

// A FetchError reports a failure to read the remote.
type FetchError struct {
	Kind   Kind
	Remote string // the URL, user name and password removed
	Detail string
	Fix    string

	cause error
	after time.Duration // the requested wait, or 0
}

// Error returns the remote, its message, and the remedy.
func (e *FetchError) Error() string {
	return sentence(fmt.Sprintf("remote %s", e.Remote), e.Detail, e.Fix)
}

// Unwrap returns the context's error when the operation was cancelled or timed out.
func (e *FetchError) Unwrap() error { return e.cause }

func sentence(subject, detail, fix string) string {
	text := subject + ": " + detail
	if fix != "" {
		text += "; " + fix
	}
	return text
}
