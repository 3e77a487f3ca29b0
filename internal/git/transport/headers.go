package transport

import (
	"net/http"
	"net/url"
	"strings"
)

// A headerAuth is one HTTP header that authenticates, to the server or to a gateway before it.
type headerAuth struct{ name, value string }

func (h *headerAuth) Name() string { return "http-header-auth" }

func (h *headerAuth) String() string { return h.Name() }

func (h *headerAuth) SetAuth(req *http.Request) { req.Header.Set(h.name, h.value) }

// minSecret is the length from which the value of a header other than Authorization is redacted. Gateways take tokens in
// such headers, but redacting short words would garble messages.
const minSecret = 8

// secret returns the part of the header to redact. That is the user name and password of basic authentication, any other
// Authorization value without its scheme, or the whole value of another header.
func (h *headerAuth) secret() (user, secret string) {
	if h.name != "Authorization" {
		if len(h.value) < minSecret {
			return "", ""
		}
		return "", h.value
	}
	req := http.Request{Header: http.Header{}}
	h.SetAuth(&req)
	if user, password, ok := req.BasicAuth(); ok {
		return user, password
	}
	_, secret, _ = strings.Cut(h.value, " ")
	return "", strings.TrimSpace(secret)
}

// headerTransport adds headers to the requests for one server. They do not follow a redirect to another server.
type headerTransport struct {
	next    http.RoundTripper
	server  *url.URL
	headers []headerAuth
}

func (t headerTransport) RoundTrip(req *http.Request) (*http.Response, error) {
	if len(t.headers) == 0 || req.URL.Scheme != t.server.Scheme || req.URL.Host != t.server.Host {
		return t.next.RoundTrip(req)
	}
	req = req.Clone(req.Context())
	for _, h := range t.headers { // configured headers replace those that the client has set
		req.Header.Del(h.name)
	}
	for _, h := range t.headers {
		req.Header.Add(h.name, h.value)
	}
	return t.next.RoundTrip(req)
}
