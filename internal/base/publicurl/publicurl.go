// Package publicurl removes the credentials from a URL, so that it can be logged or stored.
package publicurl

import (
	"net/url"
	"strings"
)

// Of returns a URL without its user information, and without its query and fragment, which may hold a token or a signature.
func Of(u *url.URL) string {
	return (&url.URL{Scheme: u.Scheme, Opaque: u.Opaque, OmitHost: u.OmitHost, Host: u.Host, Path: u.Path, RawPath: u.RawPath}).String()
}

// WithoutLogin removes the user name and password from a URL or from the form user@host:path, and keeps the rest as it is written. The
// address need not be valid: a password may contain an unescaped slash.
func WithoutLogin(address string) string {
	scheme, rest, isURL := strings.Cut(address, "://")
	if !isURL {
		return address[strings.LastIndex(address, "@")+1:]
	}
	authority := Authority(rest)
	at := strings.LastIndex(authority, "@")
	if at < 0 && hasInvalidPort(authority) {
		at = strings.LastIndex(rest, "@") // the "port" is the start of a password with a slash in it
	}
	return scheme + "://" + rest[at+1:]
}

// Authority returns the user information, host and port at the start of the text that follows "://".
func Authority(rest string) string {
	if end := strings.IndexAny(rest, "/?#"); end >= 0 {
		return rest[:end]
	}
	return rest
}

func hasInvalidPort(host string) bool {
	_, port, _ := strings.Cut(host, ":")
	isIPv6 := strings.HasPrefix(host, "[")
	return !isIPv6 && strings.Trim(port, "0123456789") != ""
}
