package forge

import (
	"crypto/tls"
	"errors"
	"strings"
)

// Remedy returns advice for a forge error, or "" if that depends on the request.
func Remedy(err error) string {
	var refused *Error
	var certificate *tls.CertificateVerificationError
	switch {
	case errors.As(err, &certificate):
		return "name the certificate authority of the forge in SSL_CERT_FILE, a file in PEM format"
	case !errors.As(err, &refused):
		return ""
	case strings.Contains(refused.Message, "not permitted to create"):
		return "retrying will not help: let workflows open pull requests (repository or organization settings, Actions, General, Workflow permissions), or use the token of a GitHub App"
	case errors.Is(err, ErrLimited):
		return "run again later"
	case strings.Contains(refused.Message, "not accessible by"):
		return "retrying will not help: give the job the permission that it needs, such as pull-requests: write"
	}
	return ""
}
