package registry

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"github.com/google/go-containerregistry/pkg/v1/remote/transport"

	"github.com/gitopsctr/gitopsctr/internal/driver"
)

// Error turns the error of a request into a driver.Error with a remedy. It leaves out request bodies and URLs, which may
// contain tokens.
func (s *Session) Error(op string, r Repository, err error) error {
	failure := &driver.Error{Op: op, Err: err}
	var response *transport.Error
	var request *url.Error
	source := s.logins[r.Text].source
	switch {
	case errors.As(err, &response):
		failure.Detail = responseText(response)
		switch response.StatusCode {
		case http.StatusUnauthorized, http.StatusForbidden:
			failure.Detail += " (access with: " + source + ")"
			failure.Fix = fmt.Sprintf("log in to %s with an account that may pull from and push to %s", r.Host, r.Text)
		case http.StatusNotFound:
			failure.Fix = "create the repository " + r.Text + ", if the registry does not do so by itself"
		case http.StatusTooManyRequests:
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
