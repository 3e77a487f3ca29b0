package transport

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"unicode"
)

// An address is a parsed remote URL or path.
type address struct {
	// shown is for messages: no user name or password of a URL, no query, no fragment.
	shown   string
	secrets []secret
}

// A secret is a password or token found in an address, with its user name.
type secret struct{ user, text string }

// minQuerySecret is the minimum length of a query value that is redacted. Shorter ones would garble messages.
const minQuerySecret = 6

var schemeOf = regexp.MustCompile(`^[A-Za-z][A-Za-z0-9+.-]*://`)

// parseAddress parses a URL, user@host:path or a path. Its errors never quote the input, which may contain a password.
func parseAddress(raw string) (address, error) {
	if strings.ContainsFunc(raw, unicode.IsControl) {
		return address{}, errors.New("the remote's URL has a control character in it; correct it with: git remote set-url")
	}
	if scheme := schemeOf.FindString(raw); scheme != "" {
		return parseURL(raw, len(scheme))
	}
	if helper, _, ok := strings.Cut(raw, "::"); ok && !strings.ContainsAny(helper, "/:@") {
		return address{}, fmt.Errorf("the remote's URL begins with %s::, but remote helpers are not supported; use https, ssh or a path", helper)
	}
	colon, at := strings.Index(raw, ":"), strings.LastIndex(raw, "@")
	slash := strings.Index(raw, "/")
	if colon >= 0 && colon < at && (slash < 0 || colon < slash) && strings.ContainsAny(raw[at:], ":/") {
		return address{}, errors.New("the remote's URL has the form user:password@host, but SSH takes no password from there; " +
			"write user@host:path and use a key, or an https:// URL with a token from the environment")
	}
	a := address{shown: RedactURLs(raw)}
	if found := scpInText.FindString(raw); found != "" && a.shown != raw { // "//user:password@host": a URL that lost its scheme
		_, password, _ := strings.Cut(found[:strings.LastIndex(found, "@")], ":")
		a.secrets = append(a.secrets, secret{"", password})
	}
	return a, nil
}

func parseURL(raw string, authority int) (address, error) {
	u, err := url.Parse(raw)
	if err != nil || !isPort(u.Port()) {
		return address{}, errors.New("the remote's URL cannot be read: a user name or password in it must be percent-encoded (such as %2F for /), " +
			"and a port must be a number; correct it with: git remote set-url")
	}
	var a address
	if rest := raw[authority:]; u.User != nil {
		// Messages may contain the encoded or the decoded form.
		host := rest
		if end := strings.IndexAny(host, "/?#"); end >= 0 {
			host = host[:end]
		}
		written := host[:max(strings.LastIndex(host, "@"), 0)]
		user, password, has := strings.Cut(written, ":")
		plain, _ := u.User.Password()
		switch {
		case has:
			a.secrets = append(a.secrets, secret{u.User.Username(), plain}, secret{user, password})
		case u.Scheme == "http" || u.Scheme == "https": // a token may be the whole user name
			a.secrets = append(a.secrets, secret{"", u.User.Username()}, secret{"", user})
		}
	}
	for _, values := range u.Query() {
		for _, value := range values {
			if len(value) >= minQuerySecret {
				a.secrets = append(a.secrets, secret{"", value})
			}
		}
	}
	if len(u.Fragment) >= minQuerySecret {
		a.secrets = append(a.secrets, secret{"", u.Fragment}, secret{"", u.EscapedFragment()})
	}
	u.User, u.RawQuery, u.ForceQuery, u.Fragment, u.RawFragment = nil, "", false, "", ""
	a.shown = u.String()
	return a, nil
}

// isPort reports whether port is empty or a valid number. An unescaped slash in a password usually yields an invalid port.
func isPort(port string) bool {
	_, err := strconv.ParseUint(port, 10, 16)
	return port == "" || err == nil
}

var (
	urlInText = regexp.MustCompile("[A-Za-z][A-Za-z0-9+.-]*://[^\\s\"'<>`]+")
	scpInText = regexp.MustCompile(`[^\s"'<>/@:]+:[^\s"'<>@]+@([A-Za-z0-9][A-Za-z0-9.-]*[:/])`)
)

// RedactURLs removes credentials, queries and fragments from every URL in text, including the form
// user:password@host:path.
func RedactURLs(text string) string {
	text = urlInText.ReplaceAllStringFunc(text, func(found string) string {
		scheme := schemeOf.FindString(found)
		rest := found[len(scheme):]
		host := rest
		if end := strings.IndexAny(host, "/?#"); end >= 0 {
			host = host[:end]
		}
		at := strings.LastIndex(host, "@")
		if _, port, ok := strings.Cut(host, ":"); at < 0 && ok && strings.Trim(port, "0123456789") != "" && !strings.HasPrefix(host, "[") {
			at = strings.LastIndex(rest, "@") // no port: the password has a slash in it
		}
		rest = rest[at+1:]
		if end := strings.IndexAny(rest, "?#"); end >= 0 {
			rest = rest[:end] + trailing(rest[end:])
		}
		return scheme + rest
	})
	return scpInText.ReplaceAllString(text, "***@$1")
}

// trailing returns the punctuation that follows a URL in a sentence.
func trailing(text string) string { return text[len(strings.TrimRight(text, ".,;:)]")):] }

// DisplayAddress returns an address without credentials, query and fragment.
func DisplayAddress(raw string) (string, error) {
	a, err := parseAddress(raw)
	return a.shown, err
}
