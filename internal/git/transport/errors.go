package transport

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"time"
)

// A Kind classifies the failure of a remote operation.
type Kind string

// The kinds of failure. NotGit is transient because gateways serve error pages during outages.
const (
	Moved        Kind = "moved"         // the ref is not where we expected it
	Locked       Kind = "locked"        // a stale lock file on the server
	Protected    Kind = "protected"     // a branch protection or ruleset refuses the push
	Denied       Kind = "denied"        // the credentials are known but not allowed to do this
	HookDeclined Kind = "hook-declined" // a hook of the server refuses the push
	Auth         Kind = "auth"          // credentials are missing or wrong
	NotFound     Kind = "not-found"     // no such repository, or it is hidden from these credentials
	Quota        Kind = "quota"         // a size or storage limit is exceeded
	Timeout      Kind = "timeout"       // no answer within the time limit
	Unavailable  Kind = "unavailable"   // a server or network failure
	Limited      Kind = "limited"       // a rate limit is exceeded
	Certificate  Kind = "certificate"   // the server's certificate is not trusted
	NotGit       Kind = "not-git"       // a web page came instead of Git's protocol
	Other        Kind = "other"
)

// Transient reports whether a retry can succeed without the user's intervention.
func (k Kind) Transient() bool {
	switch k {
	case Moved, Timeout, Unavailable, Limited, NotGit:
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

// fetchError classifies and redacts the error of a fetch.
func (r *Remote) fetchError(ctx context.Context, err error) error {
	if err == nil {
		return nil
	}
	detail := r.redactor.clean(shorten(err.Error()))
	kind := classify(err, detail)
	if text := unreachable(err); text != "" {
		detail = r.redactor.clean(text)
	}
	if kind == Moved || kind == Protected || kind == HookDeclined { // these apply only to pushes
		kind = Other
	}
	fix := remedy(readRemedies[kind], kind, detail, err)
	if c, known := r.diagnose(err, detail); known {
		kind = c.kind
		detail = cmp.Or(c.detail, detail)
		fix = c.fix
	}
	return &FetchError{Kind: kind, Remote: r.shown, Detail: detail, Fix: r.unusedSettings(ctx, fix, kind),
		cause: contextCause(ctx, err), after: requestedWait(err)}
}

// pushError classifies and redacts the error of a push. output holds the server's messages.
func (r *Remote) pushError(ctx context.Context, ref string, err error, output string) *PushError {
	detail := shorten(err.Error())
	if output = strings.TrimSpace(output); output != "" {
		detail += ": " + shorten(output)
	}
	detail = r.redactor.clean(detail)
	kind := classify(err, detail)
	fix := remedy(pushRemedies[kind], kind, detail, err)
	if text := unreachable(err); text != "" {
		detail = r.redactor.clean(text)
	}
	if kind == HookDeclined && output != "" { // the hook's message is the most useful
		detail = r.redactor.clean(shorten(output))
	}
	if strings.Contains(detail, "exists; cannot create") {
		fix = "a branch and a directory of branches cannot have the same name; rename one of the refs"
	}
	if remedy, stale := r.lockedBy(detail, time.Now()); remedy != "" {
		fix = remedy
		kind = Moved
		if stale {
			kind = Locked
		}
		return &PushError{Kind: kind, Ref: ref, Detail: detail, Fix: fix, cause: contextCause(ctx, err), LockFile: true}
	}
	if c, known := r.diagnose(err, detail); known {
		kind = c.kind
		detail = cmp.Or(c.detail, detail)
		fix = c.fix
	}
	return &PushError{Kind: kind, Ref: ref, Detail: detail, Fix: r.unusedSettings(ctx, fix, kind),
		cause: contextCause(ctx, err), after: requestedWait(err)}
}

// requestedWait returns the wait that the server asked for, or 0.
func requestedWait(err error) time.Duration {
	var refused *responseError
	if errors.As(err, &refused) {
		return refused.response.after
	}
	return 0
}

// unreachable describes a DNS or dial failure, and returns "" for other errors.
func unreachable(err error) string {
	var lookup *net.DNSError
	var op *net.OpError
	switch {
	case errors.As(err, &lookup) && lookup.IsNotFound:
		return fmt.Sprintf("cannot connect to %s: host not found", lookup.Name)
	case errors.As(err, &lookup):
		return fmt.Sprintf("cannot connect to %s: its name cannot be looked up: %s", lookup.Name, lookup.Err)
	case errors.As(err, &op) && op.Op == "dial" && op.Addr != nil:
		why := op.Err
		var call *os.SyscallError
		if errors.As(op.Err, &call) {
			why = call.Err
		}
		return fmt.Sprintf("cannot connect to %s: %v", op.Addr, why)
	}
	return ""
}

// remedy refines the default remedy for unknown host keys and rate limits.
func remedy(fix string, kind Kind, detail string, err error) string {
	if kind == Auth && unknownHostKey(detail) {
		return "the server's host key is not known: compare it with what the server's documentation says and add it (ssh-keyscan HOST >> ~/.ssh/known_hosts), or name a file that has it in GITOPSCTR_SSH_KNOWN_HOSTS or SSH_KNOWN_HOSTS"
	}
	if after := requestedWait(err); kind == Limited && after > 0 {
		return fmt.Sprintf("%s; it asks to wait %s", fix, after.Round(time.Second))
	}
	return fix
}

// unknownHostKey reports whether the client rejected the SSH server.
func unknownHostKey(detail string) bool {
	detail = strings.ToLower(detail)
	return strings.Contains(detail, "known_hosts") || strings.Contains(detail, "knownhosts: key is unknown")
}

// contextCause returns the context error behind a failure, or nil if the operation was neither cancelled nor timed out.
func contextCause(ctx context.Context, err error) error {
	switch {
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, context.DeadlineExceeded):
		return context.DeadlineExceeded
	}
	return nil
}

// maxDetail limits quoted server messages, in bytes.
const maxDetail = 1500

// shorten trims a message and truncates it to maxDetail bytes.
func shorten(text string) string {
	text = strings.TrimSpace(text)
	if len(text) > maxDetail {
		return strings.ToValidUTF8(text[:maxDetail], "") + "…"
	}
	return text
}
