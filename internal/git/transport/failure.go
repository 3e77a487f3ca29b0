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

// The functions in this file turn an error of go-git into a FetchError or PushError. They start with the Kind from classify and its
// default remedy. More specific findings, such as those of diagnose, then replace the kind, the message or the remedy.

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
	if kind.appliesOnlyToPushes() {
		kind = Other
	}
	fix := remedy(cmp.Or(r.auth.gitLabRemedy(kind, "read_repository"), readRemedies[kind]), kind, detail, err)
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
	fix := remedy(cmp.Or(r.auth.gitLabRemedy(kind, "write_repository"), pushRemedies[kind]), kind, detail, err)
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
		kind = Moved // a recent lock belongs to another push, so this one is retried like a lost race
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
	if refused, ok := errors.AsType[*responseError](err); ok {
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
		if call, ok := errors.AsType[*os.SyscallError](op.Err); ok {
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

// unknownHostKey reports whether a message says that the SSH server's host key is not in a known_hosts file, or that no such file can be read.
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
