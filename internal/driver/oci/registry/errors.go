package registry

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/google/go-containerregistry/pkg/v1/remote/transport"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// A permission is the access to a repository that a request needs, as it is worded before the repository's name.
type permission string

const (
	pull permission = "pull from"
	push permission = "push to"
)

// Error turns the error of a read into a driver.Error with a remedy. It leaves out request bodies and URLs, which may contain tokens.
func (s *Session) Error(op string, r Repository, err error) error { return s.explain(op, r, pull, err) }

// PushError is like Error for a write.
func (s *Session) PushError(op string, r Repository, err error) error {
	return s.explain(op, r, push, err)
}

func (s *Session) explain(op string, r Repository, needed permission, err error) error {
	failure := &driver.Error{Op: op, Err: err}
	var response *transport.Error
	var request *url.Error
	switch {
	case errors.As(err, &response):
		failure.Detail = responseText(response)
		switch status := response.StatusCode; {
		case mentions(response, "immutable"), mentions(response, "immutability"):
			failure.Fix = "the registry does not let this tag move: remove it from the Unit's tags, or exempt it in the registry; " +
				"for a rebuild, change an input instead"
		case status == http.StatusUnauthorized, status == http.StatusForbidden:
			failure.Detail += " (access with: " + s.logins[r.Text].source + ")"
			failure.Fix = s.refusalFix(r, needed, response)
		case status == http.StatusNotFound && needed == pull:
			failure.Fix = "check the name and the version, and whether it was removed from " + r.Text
		case status == http.StatusNotFound:
			failure.Fix = "create the repository " + r.Text + ", if the registry does not do so by itself"
		case status == http.StatusTooManyRequests && s.isAnonymous(r):
			failure.Fix = "the registry limits requests; log in to " + r.Host + ", or run again later"
		case status == http.StatusTooManyRequests:
			failure.Fix = "the registry limits requests; run again later"
		default:
			failure.Fix = "check the registry and run again"
		}
	case errors.As(err, &request):
		failure.Detail = request.Err.Error()
		failure.Fix = unreachableFix(r, request.Err)
	default:
		failure.Detail = err.Error()
	}
	failure.Detail = s.Redact(failure.Detail)
	return failure
}

// refusalFix returns the remedy for the status 401 or 403. Many registries answer 401 both for a bad login and for a missing permission.
func (s *Session) refusalFix(r Repository, needed permission, response *transport.Error) string {
	switch {
	case s.isAnonymous(r):
		return fmt.Sprintf("log in to %s with an account that may %s %s", r.Host, needed, r.Text)
	case mentions(response, "expired"):
		return "the login to " + r.Host + " has expired; log in again"
	case response.StatusCode == http.StatusForbidden:
		return fmt.Sprintf("allow this account to %s %s", needed, r.Text)
	}
	return fmt.Sprintf("the login to %s has expired or is wrong, or its account may not %s %s; log in again, or grant that permission",
		r.Host, needed, r.Text)
}

// mentions reports whether one of the registry's error messages has a word. Registries share no code for some causes.
func mentions(response *transport.Error, word string) bool {
	return slices.ContainsFunc(response.Errors, func(d transport.Diagnostic) bool {
		return slices.Contains(strings.Fields(strings.ToLower(punctuation.Replace(d.Message))), word)
	})
}

var punctuation = strings.NewReplacer(".", " ", ",", " ", ":", " ", ";", " ")

// unreachableFix returns the remedy for a registry that did not respond.
func unreachableFix(r Repository, err error) string {
	var unknown x509.UnknownAuthorityError
	var wrongHost x509.HostnameError
	var certificate *tls.CertificateVerificationError
	switch {
	case errors.As(err, &unknown):
		return "name the certificate authority of " + r.Host + " in the variable SSL_CERT_FILE (a file in PEM format) or SSL_CERT_DIR of the job, and run again"
	case errors.As(err, &wrongHost):
		return "write the registry's name as its certificate has it, or give it a certificate for " + r.Host
	case errors.As(err, &certificate):
		return "renew or correct the certificate of " + r.Host + "; authorities of your own are named by SSL_CERT_FILE or SSL_CERT_DIR"
	case strings.Contains(err.Error(), "server gave HTTP response to HTTPS client"):
		return r.Host + " speaks plain HTTP, which is used only for localhost, names that end in .local and private addresses: enable HTTPS on the registry, or reach it by such a name"
	}
	return "see that " + r.Host + " can be reached from here, and run again"
}

// responseText returns the status of a response, and the codes and messages of the registry's errors. It leaves out their
// free-form details.
func responseText(response *transport.Error) string {
	text := fmt.Sprintf("the registry answered %d %s", response.StatusCode, http.StatusText(response.StatusCode))
	var diagnostics []string
	for _, d := range response.Errors {
		diagnostics = append(diagnostics, strings.TrimSuffix(string(d.Code)+": "+d.Message, ": "))
	}
	if len(diagnostics) > 0 {
		text += ": " + strings.Join(diagnostics, "; ")
	}
	return text
}
